package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.windows.WindowsFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The journal under Windows' rules for files. */
@Tag("long")
class WindowsJournalIT implements JournalContract {
    @RegisterExtension
    final WindowsFileSystem windows = new WindowsFileSystem();

    @TempDir
    Path directory;

    @Override
    public FileSystemPort files() throws IOException {
        return new DiskFiles(windows.wrapPath(directory));
    }
}
