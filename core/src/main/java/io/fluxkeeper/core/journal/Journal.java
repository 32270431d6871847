package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.Zxid;
import java.io.IOException;
import java.util.List;

/**
 * The write-ahead log, appended in batches. It is used by one thread, which must not be interrupted. After any
 * {@link IOException} the journal must not be used again and the peer stops, because a failed fsync cannot safely be
 * retried (fsyncgate).
 */
public interface Journal extends AutoCloseable {
    /** Appends the batches and makes them durable with one fsync before returning. */
    void append(List<JournalBatch> batches) throws IOException;

    /**
     * Called when there has been nothing to append for a while. Updates the commit position and the number of the last
     * durable batch in the sync marker.
     *
     * @param committed the commit position to record; must not exceed what this peer has applied. Under Multi-Paxos, a
     *     slot that is not applied yet may be decided while the journal still holds an older vote for it. If the
     *     recorded position covered that slot, the next startup would mistake the old vote for the decided value
     */
    void idle(Zxid committed) throws IOException;

    /**
     * Removes each segment that holds neither entries after {@code zxid} nor the current hard state. A removed segment
     * that contains blobs stays on disk, managed by {@link BlobFiles}.
     */
    void trim(Zxid zxid) throws IOException;

    /**
     * Durably marks the state as corrupt, so that after a restart the peer becomes a learner and fetches a snapshot.
     * Call at most once, before {@link #close}.
     */
    void distrustState() throws IOException;

    /** Writes the journal's small metadata files again if they have been deleted, and returns their names. */
    default List<String> recreateDeleted() throws IOException {
        return List.of();
    }

    /** The free space on the journal's disk, in bytes. */
    long freeBytes() throws IOException;

    /** Closes the files. Everything appended is already durable. */
    @Override
    void close() throws IOException;
}
