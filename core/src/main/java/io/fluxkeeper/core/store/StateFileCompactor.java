package io.fluxkeeper.core.store;

import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.SFChunk;
import org.jspecify.annotations.Nullable;

/**
 * Decides which chunks of a state file to evacuate, and how fast. The emptiest chunks go so that their space can be reused. The last
 * chunks go if there is much free space before them, so that the file can be truncated.
 */
final class StateFileCompactor {
    /** The least that a commit moves out of the emptiest chunks, if it moves anything. */
    private static final int MOVED_BYTES_MIN = 256 << 10;

    /** The moved rows and the commit's regular changes should fit in the reusable write buffer together. */
    private static final int MOVED_BYTES_MAX = StateFile.KEPT_BYTES_MAX / 3;

    /** To keep up with a burst, a commit that is far larger than that buffer anyway may grow by this fraction. */
    private static final int BURST_DIVISOR = 4;

    /** An evacuation reads all upper pages, so it takes on this fraction of the state at once. */
    private static final int STATE_DIVISOR = 16;

    /** It takes on at most this fraction of the free space, not counting its last chunk, which may have twice as much. */
    private static final int ROOM_DIVISOR = 8;

    /** A smaller gap has no room beside the pages that every commit writes. */
    private static final int GAP_BYTES_MIN = 64 << 10;

    /** Without changes, compaction gives up after this many attempts in a row that have freed nothing. */
    private static final int INEFFECTIVE_ATTEMPTS_MAX = 16;

    private final FileSystemPort files;
    private final StateFile file;
    private final MVStore store;
    private final Collection<BalancedMap> tables;

    private @Nullable ChunkEvacuation evacuation;

    /** The smallest sum of the file's size and its chunks in use since the last change. */
    private long smallestBytes = Long.MAX_VALUE;

    private int ineffectiveAttempts;
    private boolean isWorthwhile;

    StateFileCompactor(FileSystemPort files, StateFile file, MVStore store, Collection<BalancedMap> tables) {
        this.files = files;
        this.file = file;
        this.store = store;
        this.tables = tables;
    }

    /** Performs one compaction step if needed. Call after the commit's changes have been written to the maps. */
    void beforeCommit(boolean hasChanges) throws IOException {
        int changedBytes = hasChanges ? store.getUnsavedMemory() : 0;
        Set<Integer> finished = Set.of();
        if (evacuation != null && evacuation.isSearched()) {
            finished = evacuation.finish(MOVED_BYTES_MAX);
            evacuation = null;
        }
        StateFileUsage use = file.usage();
        if (!use.isLarge()) {
            evacuation = null;
            return;
        }
        // Otherwise later commits will reuse the free space, and a chunk gets cheaper to move the longer it waits.
        boolean eager = !hasChanges || use.isUrgent();
        long gapBytes = file.largestGap() - changedBytes;
        // A commit that fits into no gap would only put the last chunks at the end again.
        boolean shrinks = eager && !use.isSparse() && use.hasHole(changedBytes) && gapBytes >= GAP_BYTES_MIN;
        long wanted = shrinks ? gapBytes / 2 : Math.max(MOVED_BYTES_MIN, use.excess() / 4);
        long budget = Math.min(wanted, limitOf(changedBytes, eager));
        long roomBytes = Math.max(gapBytes, files.freeBytes() - changedBytes);

        if (budget > roomBytes / 2) {
            evacuation = null;
        } else if (evacuation == null) {
            // The chosen chunks are freed only at the end, and their copies need room until then.
            long liveBytesMax = Math.max(roomBytes, shrinks ? use.free() : 0) / ROOM_DIVISOR;
            long liveBytes = Math.min(Math.max(budget / 2, use.state() / STATE_DIVISOR), liveBytesMax);
            List<SFChunk> candidates = candidates(finished, 2 * liveBytesMax);
            List<SFChunk> chosen = new ArrayList<>();
            if (eager ? use.excess() > 0 : use.isSparse()) {
                chosen.addAll(firstOf(emptiestOf(candidates), liveBytes));
            }
            if (shrinks) {
                chosen.addAll(firstOf(lastOf(candidates), liveBytes));
            }
            evacuation = chosen.isEmpty() ? null : new ChunkEvacuation(file, chosen, tables);
        }
        if (evacuation != null) {
            evacuation.step(budget);
        }
    }

    private static long limitOf(int changedBytes, boolean eager) {
        int usual = eager ? MOVED_BYTES_MAX : Math.min(MOVED_BYTES_MAX, Math.max(MOVED_BYTES_MIN, changedBytes));
        return Math.max(usual, changedBytes / BURST_DIVISOR);
    }

    /** @param finished the ids of chunks whose pages count as live only until this commit */
    private List<SFChunk> candidates(Set<Integer> finished, long liveBytesMax) {
        return file.chunksInUse()
                .filter(chunk -> chunk.maxLenLive <= liveBytesMax && !finished.contains(chunk.id))
                .toList();
    }

    private static Stream<SFChunk> emptiestOf(List<SFChunk> chunks) {
        return chunks.stream()
                .filter(chunk -> StateFileUsage.fillOf(chunk) < StateFileUsage.TOLERATED_FILL)
                .sorted(Comparator.comparingDouble(StateFileUsage::fillOf));
    }

    private static Stream<SFChunk> lastOf(List<SFChunk> chunks) {
        return chunks.stream().sorted(Comparator.comparingLong(chunk -> -chunk.block));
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
