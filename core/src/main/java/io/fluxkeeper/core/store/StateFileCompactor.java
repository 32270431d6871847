package io.fluxkeeper.core.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.SFChunk;
import org.jspecify.annotations.Nullable;

/**
 * Decides which chunks of a state file to evacuate, and how fast. The emptiest chunks go so that their space can be reused. The last
 * chunks go if there is much free space before them, so that the file can be truncated.
 */
final class StateFileCompactor {
    /** The least that a commit moves, if it moves anything. */
    private static final int MOVED_BYTES_MIN = 256 << 10;

    /** The moved rows and the commit's regular changes should fit in the reusable write buffer together. */
    private static final int MOVED_BYTES_MAX = StateFile.KEPT_BYTES_MAX / 3;

    /** To keep up with a burst, a commit that is far larger than that buffer anyway may grow by this fraction. */
    private static final int BURST_DIVISOR = 4;

    /** An evacuation reads all upper pages, so it takes on this fraction of the state at once. */
    private static final int STATE_DIVISOR = 16;

    /** Without changes, compaction gives up after this many attempts in a row that have freed nothing. */
    private static final int INEFFECTIVE_ATTEMPTS_MAX = 16;

    private final StateFile file;
    private final MVStore store;
    private final Collection<MVMap<String, byte[]>> tables;

    private @Nullable ChunkEvacuation evacuation;

    /** The smallest sum of the file's size and its chunks in use since the last change. */
    private long smallestBytes = Long.MAX_VALUE;

    private int ineffectiveAttempts;
    private boolean isWorthwhile;

    StateFileCompactor(StateFile file, MVStore store, Collection<MVMap<String, byte[]>> tables) {
        this.file = file;
        this.store = store;
        this.tables = tables;
    }

    /** Performs one compaction step if needed. Call after the commit's changes have been written to the maps. */
    void beforeCommit(boolean hasChanges, long freeDiskBytes) throws DamagedStateException {
        int changedBytes = hasChanges ? store.getUnsavedMemory() : 0;
        if (evacuation != null && evacuation.isSearched()) {
            evacuation.finish();
            evacuation = null;
        }
        StateFileUsage use = file.usage();
        if (!use.isLarge()) {
            evacuation = null;
            return;
        }
        // Otherwise later commits will reuse the free space, and a chunk gets cheaper to move the longer it waits.
        boolean eager = !hasChanges || use.isUrgent();
        // A commit that fits into no gap would only put the last chunks at the end again.
        long gapBytes = eager && use.hasHole(changedBytes) ? (file.largestGap() - changedBytes) / 2 : 0;
        boolean shrinks = gapBytes >= MOVED_BYTES_MIN;
        long wanted = shrinks ? gapBytes : use.excess() / 4;
        long limit = Math.max(
                eager ? MOVED_BYTES_MAX : Math.min(MOVED_BYTES_MAX, changedBytes), changedBytes / BURST_DIVISOR);
        long budget = Math.max(MOVED_BYTES_MIN, Math.min(wanted, limit));

        if (evacuation == null) {
            // The chosen chunks are freed only at the end, and their copies need room until then.
            long liveBytes = Math.min(Math.max(budget / 2, use.state() / STATE_DIVISOR), freeDiskBytes / 8);
            List<SFChunk> chosen = new ArrayList<>();
            if (eager ? use.excess() > 0 : use.isSparse()) {
                chosen.addAll(firstOf(emptiestChunks(), liveBytes));
            }
            if (shrinks) {
                chosen.addAll(firstOf(lastChunks(), liveBytes));
            }
            evacuation = chosen.isEmpty() ? null : new ChunkEvacuation(file, chosen, tables);
        }
        if (evacuation != null) {
            evacuation.step(budget);
        }
    }

    private Stream<SFChunk> emptiestChunks() {
        return file.chunksInUse()
                .filter(chunk -> StateFileUsage.fillOf(chunk) < StateFileUsage.TOLERATED_FILL)
                .sorted(Comparator.comparingDouble(StateFileUsage::fillOf));
    }

    private Stream<SFChunk> lastChunks() {
        return file.chunksInUse().sorted(Comparator.comparingLong(chunk -> -chunk.block));
    }

    /** Takes chunks until they have this many live bytes. The last one may be of any size, so that small ones cannot starve it. */
    private static List<SFChunk> firstOf(Stream<SFChunk> chunks, long liveBytes) {
        List<SFChunk> taken = new ArrayList<>();
        long missing = liveBytes;
        for (Iterator<SFChunk> next = chunks.iterator(); missing >= 0 && next.hasNext(); ) {
            SFChunk chunk = next.next();
            taken.add(chunk);
            missing -= chunk.maxLenLive;
        }
        return taken;
    }

    /** Decides whether further compaction is worthwhile. */
    void afterCommit(boolean hadChanges) {
        StateFileUsage use = file.usage();
        if (hadChanges || use.file() + use.inUse() < smallestBytes) {
            smallestBytes = use.file() + use.inUse();
            ineffectiveAttempts = 0;
        } else if (evacuation == null || evacuation.isSearched()) {
            ineffectiveAttempts++;
        }
        // MVStore counts replaced rows as dead only one commit later, so the live size is accurate only after a commit
        // that contained no changes.
        isWorthwhile = ineffectiveAttempts < INEFFECTIVE_ATTEMPTS_MAX && (hadChanges ? !use.isSmall() : use.isLarge());
    }

    /** Whether another commit may shrink the file. */
    boolean isWorthwhile() {
        return isWorthwhile;
    }
}
