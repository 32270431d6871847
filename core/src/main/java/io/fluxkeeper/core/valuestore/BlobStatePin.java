package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.value.BlobCondition;
import io.fluxkeeper.core.value.BlobRef;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * A checkpoint that is held open for reading, together with its blobs. A reader gets the rows first, and then the blobs
 * that those rows reference. Compaction does not delete these blobs while the checkpoint is held open.
 */
final class BlobStatePin implements StateStore.Pin {
    private final StateStore.Pin rows;
    private final BlobFiles values;

    private final long hold;
    private boolean released;

    BlobStatePin(StateStore.Pin rows, BlobFiles values) {
        this.rows = rows;
        this.values = values;

        this.hold = values.holds().hold(rows.meta().applied().value());
    }

    @Override
    public StateMeta meta() {
        return rows.meta();
    }

    @Override
    public Iterator<StateChunk> chunks(int chunkBytes) {
        return new Chunks(chunkBytes);
    }

    @Override
    public void close() {
        release();
        rows.close();
    }

    /** Stops protecting this checkpoint's blobs from deletion by compaction. */
    void release() {
        values.holds().release(hold);
        released = true;
    }

    boolean isReleased() {
        return released;
    }

    private final class Chunks implements Iterator<StateChunk> {
        private final int chunkBytes;
        private final Iterator<StateChunk> ofRows;
        private final BlobRefCollector named = new BlobRefCollector();

        /**
         * The blobs that remain to be read. Blobs follow the checkpoint's rows, so this is null until all rows have
         * been read.
         */
        private @Nullable Iterator<BlobRef> left;

        /**
         * A damaged blob that awaits repair; null if none was found. Iteration throws only after the last blob, so that
         * one pass finds all the damage.
         */
        private @Nullable BlobRef damaged;

        Chunks(int chunkBytes) {
            this.chunkBytes = chunkBytes;
            this.ofRows = rows.chunks(chunkBytes);
        }

        @Override
        public boolean hasNext() {
            if (left == null && !ofRows.hasNext()) {
                left = named.sortedSoFar().iterator();
            }
            return left == null || left.hasNext() || damaged != null;
        }

        @Override
        public StateChunk next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            if (left == null) {
                StateChunk chunk = ofRows.next();
                chunk.forEachRow(named);
                return chunk;
            }
            try {
                return nextValues(left);
            } catch (IOException unreadable) {

                throw new UncheckedIOException(unreadable.getMessage(), unreadable);
            }
        }

        private StateChunk nextValues(Iterator<BlobRef> names) throws IOException {
            if (damaged != null && !names.hasNext()) {
                throw new UnreadableBlobException(damaged);
            }
            List<String> keys = new ArrayList<>();
            List<byte[]> read = new ArrayList<>();
            long bytes = 0;
            while (bytes < chunkBytes && names.hasNext()) {
                BlobRef name = names.next();
                byte[] value = new byte[name.length()];
                BlobFiles.Found found = values.read(name, value);
                if (found != BlobFiles.Found.WHOLE && released) {
                    // Compaction may have deleted the blob, so its absence is no sign of damage or loss.
                    throw new IOException("the state file has been closed or replaced");
                }
                if (found == BlobFiles.Found.NOTHING && values.damage().unreadable(name) == BlobCondition.DAMAGED) {
                    damaged = name;
                }
                keys.add(name.key());
                read.add(found == BlobFiles.Found.WHOLE ? value : new byte[0]);
                bytes += value.length;
            }
            return StateChunk.of(StateTable.VALUES, keys, read);
        }
    }
}
