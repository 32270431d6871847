package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.journal.BlobFile;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.value.BlobRef;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Chooses the files to compact. It chooses every file that has no live blobs, or may hold purged data. It then adds the files with the smallest
 * share of live data until the remaining wasted space is within the limit.
 */
final class CompactionPlanner {
    /** The wasted space tolerated even with no live blobs, as a multiple of the target file size. */
    private static final int SLACK_FILES = 8;

    /**
     * The bytes of wasted space tolerated per byte of live blobs, in addition to {@link #SLACK_FILES}. Waste beyond
     * this ratio means that the emptiest file is at most one third full, so compacting that file copies little.
     */
    private static final int WASTE_PER_LIVE_BYTE = 2;

    /** The tolerated wasted space never exceeds the free disk space divided by this number. */
    private static final int FREE_SHARE = 4;

    /** A file is not compacted if more than this fraction of it is live data, unless disk space is scarce. */
    private static final double FULL_MAX = 0.75;

    /**
     * Disk space is scarce if it has room for fewer than this many more files. Compaction then tolerates less waste
     * ({@link #SCARCE_FREE_SHARE}) and also compacts fuller files ({@link #SCARCE_FULL_MAX}).
     */
    private static final int SCARCE_FILES = 32;

    private static final int SCARCE_FREE_SHARE = 16;
    private static final double SCARCE_FULL_MAX = 0.9375;

    /**
     * A file smaller than 1/{@code SMALL_SHARE} of the target file size is counted as having that minimum size. A very
     * small file thus appears mostly empty, so compaction merges it with others.
     */
    private static final int SMALL_SHARE = 16;

    /**
     * The space usage of one file.
     *
     * @param needed the total size of the live blobs in this file. A blob that is in several files counts only for the
     *     newest of them
     */
    record Use(BlobFile file, long bytes, long needed) {
        double fullness() {
            return (double) needed / bytes;
        }
    }

    private CompactionPlanner() {}

    /** Returns the files to compact, in order. */
    static List<Use> of(BlobFiles values, Predicate<BlobFile> deletable, List<BlobRef> needed) throws IOException {
        List<Use> uses = uses(values, needed).stream()
                .filter(use -> deletable.test(use.file))
                .sorted(Comparator.comparingDouble(Use::fullness))
                .toList();
        long neededBytes = uses.stream().mapToLong(Use::needed).sum();
        long waste = uses.stream().mapToLong(Use::bytes).sum() - neededBytes;
        long free = values.freeBytes();
        boolean scarce = free < SCARCE_FILES * values.fileBytes();
        double fullMax = scarce ? SCARCE_FULL_MAX : FULL_MAX;
        long wasteMax = Math.min(
                SLACK_FILES * values.fileBytes() + WASTE_PER_LIVE_BYTE * neededBytes,
                free / (scarce ? SCARCE_FREE_SHARE : FREE_SHARE));
        List<Use> chosen = new ArrayList<>();
        for (Use use : uses) {
            if (use.needed == 0
                    || use.file.checkForPurgedData(use.needed)
                    || waste > wasteMax && use.fullness() <= fullMax) {
                chosen.add(use);
                waste -= use.bytes - use.needed;
            }
        }
        return chosen;
    }

    private static List<Use> uses(BlobFiles values, List<BlobRef> needed) {
        List<Use> uses = new ArrayList<>();
        BitSet counted = new BitSet();
        for (BlobFile file : values.all()) {
            BitSet inFile = file.mayContain(needed);
            inFile.andNot(counted);
            counted.or(inFile);
            long bytes = inFile.stream().mapToLong(i -> needed.get(i).length()).sum();
            uses.add(new Use(file, Math.max(file.bytes(), values.fileBytes() / SMALL_SHARE), bytes));
        }
        return uses;
    }
}
