package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.state.Transaction;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A running peer checks its undo log once a minute. */
class UndoAuditTest {
    private static UndoHarness withBlocks(int version) {
        UndoHarness peer = new UndoHarness(version, 64 << 10);
        for (int i = 0; i < 100; i++) {
            peer.put("/job", "x".repeat(200));
            peer.delete("/job");
        }
        return peer;
    }

    private static void nextMinute(UndoHarness peer) {
        peer.store.timeMillis += UndoHarness.MINUTE;
        peer.put("/clock", "");
    }

    @ParameterizedTest
    @ValueSource(ints = {SemanticsVersion.UNDO, SemanticsVersion.RESTORE_POINTS})
    void aHorizonThatGoesBackStopsThePeer(int version) throws IOException {
        UndoHarness peer = withBlocks(version);
        peer.checkpoint();
        Horizons earlier = peer.store.reloaded().undo().horizons;
        peer.store.apply(new Transaction.ReplaceUndoBlock(peer.log().lastKey(), null));
        nextMinute(peer);

        peer.log().horizons = earlier;

        assertThatThrownBy(() -> nextMinute(peer))
                .isInstanceOf(Invariant.Broken.class)
                .hasMessageContaining("went back");
    }

    @ParameterizedTest
    @ValueSource(ints = {SemanticsVersion.UNDO, SemanticsVersion.FAIR_BUSY_VALUES})
    void aBlockThatIsCountedTwiceStopsThePeer(int version) {
        UndoHarness peer = withBlocks(version);
        UndoBlock block = peer.log().blocks.get(peer.log().lastKey());

        peer.log().blocks.restore(block.key(), peer.rowOf(block));

        assertThatThrownBy(() -> nextMinute(peer))
                .isInstanceOf(Invariant.Broken.class)
                .hasMessageContaining("weigh");
    }
}
