package io.fluxkeeper.core.store;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Visits a checkpoint's rows in steps, between which the store may commit. Every row of that checkpoint is visited, in no particular order.
 * Newer rows may be visited too, and each of those is also retracted, earlier or later. Used only by the store thread.
 */
public interface RowScan extends AutoCloseable {
    /** Also called during commits. A row's array is valid only during the call. */
    interface Visitor extends StateVisitor {
        /** Cancels out one visit of a row that is not part of the checkpoint. */
        default void retract(StateTable table, String storedKey, byte[] row) {}
    }

    /**
     * Visits about this many bytes, and returns whether more steps remain.
     *
     * @throws UncheckedIOException wrapping a {@link DamagedStateException}, or another failure if the store has been closed
     */
    boolean step(int bytes);

    @Override
    void close();

    /** Scans a pinned checkpoint, and takes over closing it. */
    static RowScan of(StateStore.Pin pin, Visitor visitor) {
        return new RowScan() {
            private @Nullable Iterator<StateChunk> chunks;

            @Override
            public boolean step(int bytes) {
                chunks = chunks == null ? pin.chunks(bytes) : chunks;
                boolean more = chunks.hasNext();
                if (more) {
                    chunks.next().forEachRow(visitor);
                }
                return more;
            }

            @Override
            public void close() {
                pin.close();
            }
        };
    }
}
