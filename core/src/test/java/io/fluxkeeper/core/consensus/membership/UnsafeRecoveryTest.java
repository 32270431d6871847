package io.fluxkeeper.core.consensus.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.LogPosition;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Peer 1 was started with {@code --accept-loss}, and has as much data as peer 2. */
class UnsafeRecoveryTest {
    private static final int TIMEOUT_TICKS = 100;
    private static final PeerId SELF = new PeerId(1);
    private static final PeerId OTHER = new PeerId(2);
    private static final LogPosition POSITION = new LogPosition(1, Zxid.of(1, 5));

    private static UnsafeRecovery.Survivors survivors(boolean otherServes) {
        MembershipState other = new MembershipState(
                BootHistory.NONE,
                true,
                null,
                null,
                new TreeSet<>(List.of(SELF, OTHER)),
                1,
                otherServes,
                POSITION,
                false);
        return new UnsafeRecovery.Survivors(false, false, POSITION, Map.of(OTHER, other));
    }

    @Test
    void aConnectedPeerThatServesRestartsTheTimeoutOfOneThatIsCatchingUp() {
        UnsafeRecovery recovery = new UnsafeRecovery(SELF, true, TIMEOUT_TICKS);

        assertThat(recovery.advance(survivors(true), TIMEOUT_TICKS)).isFalse();
        assertThat(recovery.advance(survivors(false), 2 * TIMEOUT_TICKS - 1)).isFalse();
        assertThat(recovery.advance(survivors(false), 2 * TIMEOUT_TICKS)).isTrue();
    }
}
