package io.fluxkeeper.core.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The journal can store every type of record. */
class BatchBodyTest {
    private static final Zxid ZXID = Zxid.of(3, 4);

    private static final List<DurableRecord> RECORDS = List.of(
            new DurableRecord.Epochs(4, 3),
            new DurableRecord.Append(new ReplicatedEntry(ZXID.next(), ZXID, new byte[] {1, 2, 3}, 99)),
            new DurableRecord.Promised(7),
            new DurableRecord.Accepted(7, ZXID, new byte[] {4, 5}),
            new DurableRecord.Decided(ZXID, 98),
            new DurableRecord.TruncateAfter(ZXID),
            new DurableRecord.SnapshotInstalled("state-\u00e4", ZXID, 97, 96),
            new DurableRecord.MembershipMark(Membership.LEARNER, 5));

    @Test
    void everyRecordRoundTripsWithinItsSizeBound() {
        assertThat(Stream.concat(
                        RECORDS.stream().map(Object::getClass), Stream.of(DurableRecord.MembershipUpdate.class)))
                .as("all kinds; what is remembered has a file of its own")
                .containsExactlyInAnyOrder(DurableRecord.class.getPermittedSubclasses());
        for (DurableRecord record : RECORDS) {
            BinaryWriter out = new BinaryWriter();
            BatchBody.writeRecord(out, record);

            BatchBody read = BatchBody.read(out.array(), 0, out.size());

            assertThat(read.records()).usingRecursiveComparison().isEqualTo(List.of(record));
            assertThat((long) out.size()).isLessThanOrEqualTo(BatchBody.bytesMax(record));
            assertThat(HardState.first("state").after(record)).isNotNull();
        }
    }
}
