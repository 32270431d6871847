package io.fluxkeeper.core.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The state files of a data directory. Used by the store thread, except for {@link StateReceiver}s. */
public interface StateStores {
    /** Opens a file that is there, verified to be of this peer and ensemble and of a format this code knows. */
    StateStore open(String fileName) throws IOException;

    /** A new file under a name of its own, for a state that comes from another peer; not in use until installed. */
    StateReceiver receive() throws IOException;

    /** Deletes a file that does not count any more; nothing happens when it is not there. */
    void delete(String fileName) throws IOException;

    /**
     * Gives a file that does not count any more a name under which nothing looks for it, for the operator to look at and to
     * delete. Only so many are kept; beyond, it is deleted: those from before have more of what went wrong. Not while it is open.
     *
     * @return its new name; null when it was deleted
     */
    @Nullable String keep(String fileName) throws IOException;

    /** Deletes the damaged file that was kept until now, if there is one: this peer has a sound state again. */
    void deleteDamaged() throws IOException;

    /** Takes the chunks of a state transfer. One thread at a time, which nobody interrupts. */
    interface StateReceiver {
        /** @throws DamagedStateException if the chunk does not match its CRC */
        void accept(StateChunk chunk) throws IOException;

        /** Writes the meta data, makes file and directory durable, closes the file and gives its name. */
        String finish(StateMeta meta) throws IOException;

        /** Closes and deletes it. */
        void abort();
    }

    /**
     * The peer serves, so nothing has to be kept for healing any more.
     *
     * @param follows whether a leader has confirmed its data; a leader may have gone on without the damaged state
     */
    default void inService(boolean follows) throws IOException {
        if (follows) {
            deleteDamaged();
        }
    }
}
