package io.fluxkeeper.core.store;

import java.io.IOException;
import java.util.Iterator;

/**
 * Keeps a state. One thread, the store thread, calls it, and nobody interrupts that thread. After an
 * {@link IOException} it must not be used again and its peer stops.
 */
public interface StateStore extends AutoCloseable {
    /** What the last durable version is; all zero for a new store. */
    StateMeta meta();

    /**
     * Shows the whole state of the last durable version.
     *
     * @throws DamagedStateException if a value does not match its CRC
     */
    void load(StateVisitor visitor) throws IOException;

    /**
     * Rows of one table of the last durable version, in order.
     *
     * @param fromKey the first key that may be among them
     * @param bytesMax ends behind the row that reaches it
     * @throws DamagedStateException if a value does not match its CRC
     */
    StateChunk read(StateTable table, String fromKey, int bytesMax) throws IOException;

    /** Folds a delta in; nothing of it is durable, or seen by {@link #pin}, before {@link #commit}. */
    void fold(StateDelta delta) throws IOException;

    /** Bytes folded and not committed, roughly. */
    long uncommittedBytes();

    /** Makes everything folded so far durable as one version; when this returns, {@link #meta} says so and it is. */
    void commit() throws IOException;

    /** Whether the file is large for what is in it, so that a further {@link #commit} helps, with nothing folded too. */
    default boolean hasRoomToGain() {
        return false;
    }

    /**
     * Takes one short step towards giving back the room of large values that nothing needs any more. It may commit.
     *
     * @param anyway whether to look for some even though little was written since the last time
     * @return whether there is a further step
     */
    default boolean clean(boolean anyway) throws IOException {
        return false;
    }

    /** Holds the last durable version against being overwritten, until it is closed. */
    Pin pin() throws IOException;

    /**
     * Pins the rows of the last durable version, without large values, and reads them from the file rather than from any cache.
     *
     * @throws DamagedStateException if the file is gone, or a start would not find that version in it
     */
    default Pin pinOnDisk() throws IOException {
        return pin();
    }

    /** Reads the last durable version from the file, around any damage. It must be closed before the next commit. */
    StateSalvage salvage();

    /**
     * If the file has been deleted, writes it again from the descriptor that is still open. Call it last: later commits would not
     * reach the new file.
     */
    default void recreateIfDeleted() throws IOException {}

    /** Whether a {@link #pin} has met damage since the last call. The transfer or backup that read it has failed. */
    default boolean pollDamage() {
        return false;
    }

    /** Name of the state file in the data directory. */
    String fileName();

    @Override
    void close() throws IOException;

    /** A version that stays readable while newer ones are made. Used by the store thread. */
    interface Pin extends AutoCloseable {
        StateMeta meta();

        /** The state in chunks of about {@code chunkBytes}; each is read when asked for. */
        Iterator<StateChunk> chunks(int chunkBytes);

        @Override
        void close();
    }
}
