package io.fluxkeeper.core.store;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.windows.WindowsFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The state store under Windows' rules for files. */
@Tag("long")
class WindowsStateStoresTest implements StateStoreContract {
    @RegisterExtension
    final WindowsFileSystem windows = new WindowsFileSystem();

    @TempDir
    Path directory;

    @Override
    public StateDirectory stores() throws IOException {
        return new MvStateStores(new DiskFiles(windows.wrapPath(directory)), new PeerId(1));
    }
}
