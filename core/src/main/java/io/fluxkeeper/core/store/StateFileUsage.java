package io.fluxkeeper.core.store;

import java.util.Collection;
import org.h2.mvstore.SFChunk;

/**
 * The space usage of a state file, in bytes. Each commit writes one chunk. Once all rows of a chunk have been replaced
 * or deleted, MVStore waits a few more commits and then frees the chunk.
 *
 * @param file the size of the file
 * @param state the size of the live rows
 * @param inUse the size of the chunks that contain live rows
 * @param free the space between chunks
 */
record StateFileUsage(long file, long state, long inUse, long free) {
    /** MVStore's unit for the length of a chunk. */
    private static final int BLOCK_BYTES = 4096;

    /** Files up to this size are never compacted. */
    private static final long SMALL_BYTES_MAX = 1 << 20;

    /** Chunks that are this full are not worth compacting. */
    static final double TOLERATED_FILL = 0.8;

    static double fillOf(SFChunk chunk) {
        return (double) chunk.maxLenLive / chunk.len / BLOCK_BYTES;
    }

    static StateFileUsage of(long file, Collection<SFChunk> chunks) {
        long state = 0;
        long inUse = 0;
        long free = file;
        for (SFChunk chunk : chunks) {
            long length = (long) chunk.len * BLOCK_BYTES;
            state += chunk.maxLenLive;
            inUse += chunk.maxLenLive > 0 ? length : 0;
            free -= length;
        }
        return new StateFileUsage(file, state, inUse, free);
    }

    boolean isSmall() {
        return file <= SMALL_BYTES_MAX;
    }

    /** Whether the file needs compaction. Up to twice the live size is fine, since future commits need space. */
    boolean isLarge() {
        return !isSmall() && file > 2 * state;
    }

    /** Whether the chunks in use are less than half full. */
    boolean isSparse() {
        return inUse > 2 * state;
    }

    /** Whether the file is nearing three times the live size, so that compaction must not hold back. */
    boolean isUrgent() {
        return file > 2 * state + state / 2;
    }

    /** The bytes of obsolete rows in chunks that are still in use, beyond {@link #TOLERATED_FILL}. May be negative. */
    long excess() {
        return inUse - (long) (state / TOLERATED_FILL);
    }

    /**
     * Whether the free space, less what two commits of this size will take, is more than half of the live size. MVStore truncates free
     * space at the end of the file, so it must lie before chunks that are still in use.
     */
    boolean hasHole(long commitBytes) {
        return free - 2 * commitBytes > state / 2;
    }
}
