package io.fluxkeeper.core.store;

import java.io.IOException;
import java.util.List;

/** The operations on state files that recovery needs before the peer starts. */
public interface StateDirectory extends StateStores {
    boolean exists(String fileName) throws IOException;

    /** Returns the sorted names of the state files, excluding incomplete snapshot transfers. */
    List<String> names() throws IOException;

    /** Returns the sorted names of the files that are kept for the operator. */
    List<String> kept() throws IOException;

    /** Whether a corrupt state file is being kept until the peer is repaired. */
    boolean hasDamaged() throws IOException;

    /**
     * Renames or deletes all state files except the given one, so that recovery ignores them. They must not be open.
     */
    void keepAllBut(String fileName) throws IOException;

    /**
     * Renames a corrupt state file so that recovery ignores it, and keeps it until the peer is repaired. Does nothing
     * if a corrupt file is already being kept, because that older file has the state from before the first failure. The
     * file must not be open.
     */
    void keepDamaged(String fileName) throws IOException;

    /** Deletes all state files except the given one, and any incomplete snapshot files. They must not be open. */
    void deleteAllBut(String fileName) throws IOException;

    /**
     * Returns the names of the state files that recovery has set aside. These are the corrupt file kept by {@link
     * #keepDamaged}, if any, and the new name of {@code fileName}, if {@link #keepAllBut} has renamed that file.
     */
    List<String> setAside(String fileName) throws IOException;
}
