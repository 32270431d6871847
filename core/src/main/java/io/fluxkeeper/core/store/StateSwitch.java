package io.fluxkeeper.core.store;

import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Replaces a peer's current state file by an installed snapshot. */
public final class StateSwitch {
    private StateSwitch() {}

    /**
     * Opens the new file, and then closes the old store and deletes or keeps its file.
     *
     * @param keepOld whether the old file may hold data that no other peer has. If so, its staged changes are committed
     *     first; otherwise they are discarded
     * @param opened receives the new store before the old one is closed, so that the caller always owns an open store
     * @return the name under which the old file was kept; null if it was deleted
     */
    public static @Nullable String run(
            StateStores files, StateStore old, String fileName, boolean keepOld, Consumer<StateStore> opened)
            throws IOException {
        if (keepOld) {
            old.commit();
        }
        opened.accept(files.open(fileName));
        old.close();
        String kept = null;
        if (keepOld) {
            kept = files.keep(old.fileName());
        } else {
            files.delete(old.fileName());
        }
        files.deleteDamaged();
        return kept;
    }
}
