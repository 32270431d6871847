package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The verified contents of the segment files, before recovery changes anything.
 *
 * @param format the highest format of any valid batch
 * @param state the hard state after the last readable batch
 * @param base the last transaction before {@code entries}
 * @param baseChain the chain hash at {@code base}
 * @param entries the consecutive entries after {@code base}
 * @param accepted Multi-Paxos: the undecided values after the entries, in slot order
 * @param trimmed whether earlier segments are gone, and no reset or snapshot has made them void since
 * @param beforeBase Multi-Paxos: the decided values up to {@code base} that have not been trimmed
 * @param runs the ranges of consecutive readable batches, as a map from first to last batch number; gaps mark damaged
 *     batches
 * @param lastNumber the last readable batch; 0 if there is none
 * @param lastCrc that batch's CRC
 * @param durable the highest batch number that is known to be fsynced. Every readable header counts as evidence,
 *     including the headers after {@code lastNumber}
 * @param highestNumber the highest number of any batch or segment file
 * @param lastHeader the last batch with a readable header, whether or not the batch is valid
 * @param segments the valid segments, in order
 * @param obsoleteFiles the segment files without valid content
 * @param lastSegmentBytes the valid length of the last of {@code segments}
 */
record JournalContents(
        int format,
        HardState state,
        Zxid base,
        long baseChain,
        List<ReplicatedEntry> entries,
        List<DurableRecord.Accepted> accepted,
        boolean trimmed,
        AcceptedTail beforeBase,
        TreeMap<Long, Long> runs,
        long lastNumber,
        int lastCrc,
        long durable,
        long highestNumber,
        long lastHeader,
        List<Segment> segments,
        List<String> obsoleteFiles,
        long lastSegmentBytes) {
    /** Whether that batch is readable. */
    boolean isReadable(long number) {
        Map.Entry<Long, Long> run = runs.floorEntry(number);
        return run != null && number <= run.getValue();
    }

    boolean isEmpty() {
        return segments.isEmpty() && obsoleteFiles.isEmpty();
    }
}
