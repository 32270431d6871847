package io.fluxkeeper.core.store;

import java.io.IOException;
import java.util.Iterator;

/**
 * Stores checkpoints of the state. Only the store thread may call it, and that thread must not be interrupted. After an
 * {@link IOException} the store must not be used again, and the peer stops.
 */
public interface StateStore extends AutoCloseable {
    /** Returns the metadata of the last checkpoint; all zero for a new store. */
    StateMeta meta();

    /**
     * Passes every row of the last checkpoint to the visitor.
     *
     * @throws DamagedStateException if a value does not match its CRC
     */
    void load(StateVisitor visitor) throws IOException;

    /**
     * Reads rows of one table from the last checkpoint, in key order.
     *
     * @param fromKey the inclusive lower bound
     * @param bytesMax reading stops after the row that reaches this size
     * @throws DamagedStateException if a value does not match its CRC
     */
    StateChunk read(StateTable table, String fromKey, int bytesMax) throws IOException;

    /** Buffers a delta. It is neither durable nor visible to {@link #pin} until {@link #commit}. */
    void stage(StateDelta delta) throws IOException;

    /** The metadata that the next checkpoint would have. */
    default StateMeta stagedMeta() {
        return meta();
    }

    /** The approximate size of the buffered changes. */
    long uncommittedBytes();

    /** Writes all buffered changes as one checkpoint. On return it is durable, and {@link #meta} describes it. */
    void commit() throws IOException;

    /** Whether the file needs compaction, so that another {@link #commit} helps even with no buffered changes. */
    default boolean needsCompaction() {
        return false;
    }

    /**
     * Performs one short step of reclaiming the space of unreferenced blobs. May commit.
     *
     * @param force whether to search for such blobs even if little was written since the last search
     * @return whether more steps remain
     */
    default boolean reclaimStep(boolean force) throws IOException {
        return false;
    }

    /** An estimate of the bytes that a search for unreferenced blobs has to read. */
    default long reclaimCost() {
        return 0;
    }

    /** Performs one short step of work that would otherwise slow down a later commit. Returns whether more steps remain. */
    default boolean idleStep() {
        return false;
    }

    /** Protects the last checkpoint from being overwritten until the returned pin is closed. */
    Pin pin() throws IOException;

    /** Starts to visit the rows of the last checkpoint, excluding blobs. */
    default RowScan scan(RowScan.Visitor visitor) throws IOException {
        return RowScan.of(pin(), visitor);
    }

    /**
     * Rereads the parts of the file that this store keeps in memory, which a {@link #scan} therefore does not read.
     *
     * @throws DamagedStateException if the file is gone, or a restart would not find the last checkpoint in it
     */
    default void verifyRoots() throws IOException {}

    /** Opens the last checkpoint for reading, skipping corrupt rows. Close the reader before the next commit. */
    StateSalvage salvage() throws IOException;

    /**
     * If the state file has been deleted while open, recreates it by copying from the open file descriptor. Call this
     * after the last commit, because commits continue to go to the deleted file and not to the copy.
     */
    default void recreateIfDeleted() throws IOException {}

    /**
     * Whether corruption was found in a pinned checkpoint (see {@link #pin}) since the last call. If so, the snapshot
     * transfer or backup that was reading the checkpoint has failed.
     */
    default boolean pollDamage() {
        return false;
    }

    /** Reports damage that the caller has found in this store's file. A store that cannot repair itself ignores it. */
    default void reportDamage(String reason) {}

    /** Whether the state file has been deleted while open. */
    default boolean isDeleted() throws IOException {
        return false;
    }

    /** Whether the disk has room for a second copy of the state file, and this many bytes more. */
    default boolean hasRoomForCopy(long spareBytes) throws IOException {
        return true;
    }

    /** Whether a snapshot transfer or a backup is reading this store. */
    default boolean hasReaders() {
        return false;
    }

    /** The name of the state file in the data directory. */
    String fileName();

    @Override
    void close() throws IOException;

    /** A checkpoint that stays readable while newer ones are written. Used only by the store thread. */
    interface Pin extends AutoCloseable {
        StateMeta meta();

        /** Returns the state as lazily read chunks of about {@code chunkBytes} each. Each chunk can be read once. */
        Iterator<StateChunk> chunks(int chunkBytes);

        @Override
        void close();
    }
}
