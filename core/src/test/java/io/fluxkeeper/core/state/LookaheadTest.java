package io.fluxkeeper.core.state;

import static io.fluxkeeper.core.state.StateHarness.create;
import static io.fluxkeeper.core.state.StateHarness.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import org.junit.jupiter.api.Test;

class LookaheadTest {
    private final StateHarness announced = new StateHarness();
    private final StateHarness plain = new StateHarness();

    private static byte[] entry(Operation operation) {
        Transaction.Write write = new Transaction.Write(null, 0, false, List.of(operation), List.of(Identity.ANYONE));
        return TransactionCodec.encode(StateHarness.transaction(1_000, write));
    }

    private void applyToBoth(List<byte[]> entries) {
        for (byte[] entry : entries) {
            assertThat(announced.applyBytes(entry).reply())
                    .isEqualTo(plain.applyBytes(entry).reply());
            assertThat(announced.state.digest()).isEqualTo(plain.state.digest());
        }
    }

    @Test
    void emptyLargeAndMalformedEntriesAmongOthersGiveTheSameResults() {
        List<byte[]> entries = List.of(
                entry(create("/a")),
                new byte[0],
                entry(set("/a", "x".repeat(2_000), 0)),
                entry(set("/a", "small", 1)),
                entry(set("/absent", "small", -1)),
                new byte[3],
                entry(set("/a", "last", 2)));

        announced.state.lookAhead(entries);

        applyToBoth(entries);
    }

    @Test
    void anEntryThatWasAnnouncedButNotAppliedHasNoEffect() {
        announced.state.lookAhead(List.of(entry(create("/announced"))));

        applyToBoth(List.of(entry(create("/applied"))));
    }

    @Test
    void anEntryWhoseValueMayBecomeABlobIsNotDecodedEarly() {
        byte[] large = entry(set("/a", "x".repeat(BlobRef.LENGTH_MIN), 0));
        byte[] small = entry(set("/a", "small", 1));
        Lookahead lookahead = new Lookahead();

        lookahead.read(List.of(large, small), plain.state.tree());

        assertThat(lookahead.take(large)).isNull();
        assertThat(lookahead.take(small)).isNotNull();
    }

    @Test
    void anEntryOfANewerFormatStopsThePeerOnlyInItsTurn() {
        byte[] first = entry(create("/a"));
        byte[] newer = entry(create("/b"));
        newer[Long.BYTES] = Byte.MAX_VALUE; // the format follows the timestamp

        announced.state.lookAhead(List.of(first, newer));

        applyToBoth(List.of(first));
        assertThatThrownBy(() -> announced.applyBytes(newer)).isInstanceOf(UnknownFormatException.class);
    }
}
