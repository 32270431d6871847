package io.fluxkeeper.core.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The state files of a data directory. Only the store thread uses them, but a {@link StateReceiver} may run on another
 * thread.
 */
public interface StateStores {
    /** Opens an existing file, after verifying that it belongs to this peer and ensemble and has a supported format. */
    StateStore open(String fileName) throws IOException;

    /** Creates a new file for a snapshot from another peer. The file is not used until it is installed. */
    StateReceiver receive() throws IOException;

    /** Creates a new file that will replace the given one. */
    StateReplacement replace(String fileName) throws IOException;

    /** Opens a possibly corrupt file to read its intact rows. The file must not be in use. */
    StateSalvage salvage(String fileName) throws IOException;

    /** Deletes an obsolete file. Does nothing if the file does not exist. */
    void delete(String fileName) throws IOException;

    /**
     * Renames an obsolete file so that recovery ignores it and the operator can inspect it. If the maximum number of
     * such files already exists, deletes this file instead, since the earlier files say more about what went wrong. The
     * file must not be open.
     *
     * @return the new name, or null if the file was deleted
     */
    @Nullable String keep(String fileName) throws IOException;

    /** Deletes the corrupt file that was kept, if any. Called once this peer has an intact state again. */
    void deleteDamaged() throws IOException;

    /** Receives the chunks of a snapshot. Used by one thread at a time, which must not be interrupted. */
    interface StateReceiver {
        /**
         * Writes the chunk's rows to the new file.
         *
         * @throws DamagedStateException if the chunk does not match its CRC
         */
        void accept(StateChunk chunk) throws IOException;

        /** Writes the metadata, syncs the file and the directory, closes the file and returns its name. */
        String finish(StateMeta meta) throws IOException;

        /** Closes and deletes the incomplete file. */
        void abort();
    }

    /**
     * Called when the peer starts serving. A follower now deletes the corrupt state file that it kept for repair,
     * because a leader has confirmed the follower's data. A leader keeps the corrupt file, which may hold data that the
     * ensemble now lacks.
     *
     * @param follows whether this peer is a follower
     */
    default void onServing(boolean follows) throws IOException {
        if (follows) {
            deleteDamaged();
        }
    }
}
