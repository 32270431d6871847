package io.fluxkeeper.core.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogRetentionTest {
    private static final int PAYLOAD_BYTES = 100;
    private static final long PINNED_MAX = 100 * PAYLOAD_BYTES;
    private static final PeerId TWO = new PeerId(2);

    private final InMemoryLog history = new InMemoryLog(Zxid.ZERO, ChainHash.EMPTY, List.of());
    private final LogRetention retention = new LogRetention(history, Zxid.ZERO, 4, Long.MAX_VALUE, PINNED_MAX);
    private long tick;

    /** Appends entries and checkpoints them immediately. */
    private void write(int count) {
        for (int i = 0; i < count; i++) {
            history.append(Zxid.of(1, history.last().counter() + 1), new byte[PAYLOAD_BYTES]);
        }
        retention.tick(++tick);
        retention.checkpointed(history.last(), history.last());
    }

    private static Zxid at(int counter) {
        return Zxid.of(1, counter);
    }

    @Test
    void logAfterAPinnedSnapshotIsRetainedUntilUnpinned() {
        write(10);
        retention.pin(1, at(10), true);
        write(20);
        assertThat(history.base()).isEqualTo(at(10));

        retention.unpin(1);

        assertThat(history.base()).isGreaterThan(at(25));
    }

    @Test
    void afterASnapshotOnlyEntriesTheFollowerLacksAreRetained() {
        write(10);
        retention.pin(1, at(10), true);
        write(20);

        retention.snapshotReceived(1, TWO, at(15));
        write(1);
        assertThat(history.base()).isEqualTo(at(15));

        // The follower stays ten entries behind during many writes: it is not dropped, and writes are not throttled.
        for (int i = 0; i < 50; i++) {
            write(10);
            Zxid sent = at((int) history.last().counter() - 10);
            retention.sent(TWO, sent);
            assertThat(history.base()).isLessThanOrEqualTo(sent);
            assertThat(retention.isOutrun()).isFalse();
        }
        retention.sent(TWO, history.last());
        assertThat(history.countAfter(history.base())).isLessThanOrEqualTo(4);
    }

    @Test
    void retentionEndsForAFollowerThatKeepsFallingBehind() {
        write(10);
        retention.pin(1, at(10), true);
        retention.snapshotReceived(1, TWO, at(10));

        write(200);
        write(1);

        assertThat(history.base()).isGreaterThan(at(200));
        assertThat(retention.isOutrun()).isFalse();
    }

    @Test
    void onlyTransfersThatLagTooFarLoseTheirRetention() {
        write(10);
        retention.pin(1, at(10), true);
        retention.pin(2, at(10), true);
        retention.snapshotReceived(1, TWO, at(10));
        write(40);
        retention.sent(TWO, at(40));

        write(40);
        write(1);
        assertThat(retention.isOutrun()).isTrue();
        retention.unpin(2);

        assertThat(history.base()).isEqualTo(at(40));
        assertThat(retention.isOutrun()).isFalse();
    }

    @Test
    void noEntriesAreRetainedForADepartedFollower() {
        write(10);
        retention.pin(1, at(10), true);
        retention.snapshotReceived(1, TWO, at(10));
        write(20);

        retention.forget(TWO);

        assertThat(history.base()).isGreaterThan(at(25));
    }
}
