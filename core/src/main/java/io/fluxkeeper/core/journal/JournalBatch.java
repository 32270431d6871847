package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import java.util.List;

/**
 * A group of records that becomes durable atomically.
 *
 * @param number one higher than the previous batch's
 * @param format the semantics version that a reader must support
 * @param committed the commit position when the batch was created; a restart applies no entries beyond it
 * @param records the records, in order
 * @param startsSegment whether the batch must begin a new segment, so that all earlier batches can be trimmed
 */
public record JournalBatch(
        long number, int format, Zxid committed, List<DurableRecord> records, boolean startsSegment) {
    public JournalBatch {
        records = List.copyOf(records);
    }

    /**
     * Returns this batch without its membership updates, which are stored in {@code peer.ensemble} instead of the
     * journal.
     */
    JournalBatch journalRecordsOnly() {
        List<DurableRecord> ofJournal = records.stream()
                .filter(record -> !(record instanceof DurableRecord.MembershipUpdate))
                .toList();
        return ofJournal.size() == records.size()
                ? this
                : new JournalBatch(number, format, committed, ofJournal, startsSegment);
    }

    public JournalBatch(long number, int format, Zxid committed, List<DurableRecord> records) {
        this(number, format, committed, records, false);
    }

    /** Creates a batch in the oldest format, which every release can read. */
    public JournalBatch(long number, Zxid committed, List<DurableRecord> records) {
        this(number, SemanticsVersion.FOUNDING, committed, records);
    }
}
