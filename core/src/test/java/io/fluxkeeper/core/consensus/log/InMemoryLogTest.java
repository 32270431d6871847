package io.fluxkeeper.core.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.value.BlobSource;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class InMemoryLogTest {
    private static final int PAYLOAD_BYTES = 100;

    private final InMemoryLog history = new InMemoryLog(Zxid.ZERO, ChainHash.EMPTY, List.of());

    @Test
    void trimEnforcesTheEntryLimit() {
        append(40);

        history.trim(history.last(), 10, Long.MAX_VALUE);

        assertThat(history.base()).isEqualTo(Zxid.of(1, 30));
    }

    /** An entry count alone would not bound memory when entries are large. */
    @Test
    void trimEnforcesTheByteLimit() {
        append(40);
        long each = history.bytesAfter(Zxid.of(1, 39));

        history.trim(history.last(), 1_000, 10 * each);

        assertThat(history.base()).isEqualTo(Zxid.of(1, 30));
        assertThat(history.bytesAfter(history.base())).isEqualTo(10 * each);
    }

    /** G1 rounds large arrays up to whole regions, so an entry slightly larger than one region takes two. */
    @Test
    void entrySizeIsItsHeapFootprint() {
        history.append(Zxid.of(1, 1), new byte[600_000]);
        history.append(Zxid.of(1, 2), new byte[1_100_000]);

        assertThat(history.bytesAfter(Zxid.ZERO)).isEqualTo(3 << 20);
    }

    @Test
    void trimKeepsAllEntriesAfterTheGivenZxid() {
        append(40);

        history.trim(Zxid.of(1, 25), 0, 0);

        assertThat(history.base()).isEqualTo(Zxid.of(1, 25));
        assertThat(history.last()).isEqualTo(Zxid.of(1, 40));
    }

    @Test
    void deliveredEntriesArePackedAndRetained() {
        LogRetention retention = new LogRetention(history, Zxid.ZERO, 8, Long.MAX_VALUE, Long.MAX_VALUE);
        append(40);

        retention.delivered(Zxid.of(1, 33));

        assertThat(history.packedCount()).isEqualTo(32); // packed in blocks of 8 / 4 entries
        assertThat(history.base()).isEqualTo(Zxid.ZERO);
    }

    /** Packing entries does not change any result. */
    @Test
    void packingDoesNotChangeQueryResults() {
        InMemoryLog plain = new InMemoryLog(Zxid.ZERO, ChainHash.EMPTY, List.of());
        append(40);
        history.after(Zxid.ZERO, Long.MAX_VALUE).forEach(plain::append);

        history.pack(Zxid.of(1, 33), 50, Long.MAX_VALUE);

        assertThat(history.packedCount()).isEqualTo(24); // 24 of 33, packed in blocks of 50 / 4 entries

        assertThat(history.base()).isEqualTo(Zxid.ZERO);
        for (int counter = 0; counter <= 41; counter++) {
            Zxid position = counter == 0 ? Zxid.ZERO : Zxid.of(1, counter);
            assertThat(history.chainAt(position)).isEqualTo(plain.chainAt(position));
            assertThat(history.floor(position)).isEqualTo(plain.floor(position));
            assertThat(history.offsetOf(position)).isEqualTo(plain.offsetOf(position));
            assertThat(history.countAfter(position)).isEqualTo(plain.countAfter(position));
            assertThat(history.after(position, 1_000))
                    .usingRecursiveComparison()
                    .isEqualTo(plain.after(position, 1_000));
            assertThat(history.between(position, Zxid.of(1, 37), 9))
                    .usingRecursiveComparison()
                    .isEqualTo(plain.between(position, Zxid.of(1, 37), 9));
        }
    }

    /** A search starts where the previous one ended, so every starting point is tested. */
    @Test
    void lookupIsCorrectAfterAnyPreviousLookup() {
        append(40);
        history.trim(Zxid.of(1, 12), 50, Long.MAX_VALUE);

        for (int from = 1; from <= 40; from++) {
            for (int to = 1; to <= 40; to++) {
                history.countAfter(Zxid.of(1, from));
                assertThat(history.countAfter(Zxid.of(1, to))).isEqualTo(40 - to);
                assertThat(history.floor(Zxid.of(1, to))).isEqualTo(Zxid.of(1, to));
            }
        }
    }

    @Test
    void truncatesAtAnyZxidIncludingPackedEntries() {
        for (int cut = 0; cut <= 40; cut++) {
            InMemoryLog cutOne = new InMemoryLog(Zxid.ZERO, ChainHash.EMPTY, List.of());
            append(cutOne, 40);
            Zxid position = cut == 0 ? Zxid.ZERO : Zxid.of(1, cut);
            OptionalLong chain = cutOne.chainAt(position);
            cutOne.trim(Zxid.of(1, 33), 50, Long.MAX_VALUE);

            cutOne.truncateAfter(position);

            assertThat(cutOne.last()).isEqualTo(position);
            assertThat(OptionalLong.of(cutOne.lastChain())).isEqualTo(chain);
            assertThat(cutOne.bytesAfter(position)).isZero();
            ReplicatedEntry next =
                    cutOne.append(position.equals(Zxid.ZERO) ? Zxid.of(1, 1) : position.next(), new byte[1]);
            assertThat(cutOne.after(position, 1)).containsExactly(next);
        }
    }

    /** Entries are dropped as checkpoints advance, and the log exceeds its limit by at most one block. */
    @Test
    void trimsInBlocksThatAreSmallRelativeToTheRetainedLog() {
        for (int i = 1; i <= 200; i++) {
            history.append(Zxid.of(1, i), new byte[PAYLOAD_BYTES]);
            history.trim(Zxid.of(1, i), 20, Long.MAX_VALUE);
            assertThat(history.countAfter(history.base())).isBetween(Math.min(i, 16), 20 + 4);
        }
    }

    private void append(int count) {
        append(history, count);
    }

    private static void append(InMemoryLog history, int count) {
        for (int i = 1; i <= count; i++) {
            history.append(Zxid.of(1, i), new byte[PAYLOAD_BYTES]);
        }
    }

    @Test
    void largeEntriesInFlightDoNotDisplaceBlobReferences() {
        InMemoryLog blobs = new InMemoryLog(Zxid.ZERO, ChainHash.EMPTY, List.of());
        blobs.offloadBlobsTo(BlobSource.NONE);
        for (int counter = 1; counter <= 120; counter++) {
            blobs.append(Zxid.of(1, counter), new byte[100_000]);
        }

        blobs.trim(Zxid.of(1, 100), 1_000, 1_000_000);

        // A reference counts an eighth of its payload and 48 bytes, so 79 fit.
        assertThat(blobs.base()).isEqualTo(Zxid.of(1, 21));
    }
}
