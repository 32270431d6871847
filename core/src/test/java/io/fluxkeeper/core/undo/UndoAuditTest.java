package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.state.Transaction;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
    @EnumSource(names = {"UNDO", "RESTORE_POINTS"})
    void aHorizonThatGoesBackStopsThePeer(Rule rule) throws IOException {
        UndoHarness peer = withBlocks(rule.since());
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
    @EnumSource(names = {"UNDO", "FAIR_BUSY_VALUES"})
    void aBlockThatIsCountedTwiceStopsThePeer(Rule rule) {
        UndoHarness peer = withBlocks(rule.since());
        UndoBlock block = peer.log().blocks.get(peer.log().lastKey());

        peer.log().blocks.restore(block.key(), peer.rowOf(block));

        assertThatThrownBy(() -> nextMinute(peer))
                .isInstanceOf(Invariant.Broken.class)
                .hasMessageContaining("weigh");
    }
}
