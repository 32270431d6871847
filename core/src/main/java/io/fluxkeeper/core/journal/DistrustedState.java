package io.fluxkeeper.core.journal;

import java.io.IOException;

/** An empty marker file, which says that this directory's state was found to be corrupt and must not be used again. */
public final class DistrustedState {
    static final String NAME = "state.distrusted";

    private DistrustedState() {}

    static void mark(FileSystemPort files) throws IOException {
        if (!isMarked(files)) {
            files.create(NAME).close();
            files.syncDirectory();
        }
    }

    public static boolean isMarked(FileSystemPort files) throws IOException {
        return files.list().contains(NAME);
    }

    /** Deletes the {@code state.distrusted} marker file. Call after the corrupt state has been durably replaced. */
    public static void clear(FileSystemPort files) throws IOException {
        if (isMarked(files)) {
            files.delete(NAME);
            files.syncDirectory();
        }
    }
}
