package io.fluxkeeper.core.journal;

import java.io.IOException;

/** An empty marker file, which says that this directory's state was found to be corrupt and must not be used again. */
public final class DistrustedState {
    static final String NAME = "state.distrusted";

    private DistrustedState() {}

    static void note(FileSystemPort files) throws IOException {
        if (!isNoted(files)) {
            files.create(NAME).close();
            files.syncDirectory();
        }
    }

    public static boolean isNoted(FileSystemPort files) throws IOException {
        return files.list().contains(NAME);
    }

    /** Removes the marker, once the state has been durably replaced. */
    public static void forget(FileSystemPort files) throws IOException {
        if (isNoted(files)) {
            files.delete(NAME);
            files.syncDirectory();
        }
    }
}
