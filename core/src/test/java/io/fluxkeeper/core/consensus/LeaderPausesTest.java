package io.fluxkeeper.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.health.LeaderTimeout;
import io.fluxkeeper.core.consensus.paxos.MultiPaxos;
import io.fluxkeeper.core.consensus.paxos.PaxosLimits;
import io.fluxkeeper.core.consensus.paxos.PaxosTiming;
import io.fluxkeeper.core.consensus.zab.Zab;
import io.fluxkeeper.core.consensus.zab.ZabLimits;
import io.fluxkeeper.core.consensus.zab.ZabTiming;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which pauses of a leader its followers tolerate, with the default timing. A tick is 50 ms. */
class LeaderPausesTest {
    private static final int PING_TICKS = ZabTiming.DEFAULT.pingTicks();
    private static final int TOLERATED_TICKS = 15;
    private static final int MINUTE_TICKS = 1_200;
    private static final int SETTLED_TICKS = 120;

    @ParameterizedTest
    @EnumSource
    void anIdleLeaderMayPauseFor750MillisAtAnyPointBetweenTwoPings(Algorithm algorithm) {
        for (int phase = 0; phase < PING_TICKS; phase++) {
            BroadcastCluster cluster = settled(algorithm);
            cluster.ticks(phase);

            assertThat(tolerates(cluster, TOLERATED_TICKS))
                    .as("phase %d", phase)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFirstPauseOfOneSecondIsAFailure(Algorithm algorithm) {
        assertThat(tolerates(settled(algorithm), 20)).isFalse();
    }

    @Test
    void shorterPausesKeepTheTimeoutUpForAnHourAfterTheLastOne() {
        PeerId leader = new PeerId(1);
        LeaderTimeout timeout = new LeaderTimeout(PING_TICKS, TOLERATED_TICKS, 2 * TOLERATED_TICKS);
        List<Long> minutesWithATimeout = new ArrayList<>();
        long heardAt = 0;
        for (long now = 0; now < 152 * MINUTE_TICKS; now++) {
            long minute = now / MINUTE_TICKS;
            int pauseTicks = minute == 1 ? 24 : minute < 90 || minute == 151 ? 20 : 0;
            timeout.tick(now, leader);
            if (timeout.expired(leader, heardAt, now)) {
                minutesWithATimeout.add(minute);
            }
            if (now % PING_TICKS == 0 && now % MINUTE_TICKS >= pauseTicks) {
                timeout.heard(leader, PeerMessage.Lane.LIVE, now);
                heardAt = now;
            }
        }

        assertThat(minutesWithATimeout).containsOnly(151L);
    }

    /** Pauses the leader, and returns whether both followers keep serving until its next ping has arrived. */
    private static boolean tolerates(BroadcastCluster cluster, int pauseTicks) {
        BroadcastHost leader = cluster.leader();
        List<BroadcastHost> followers = cluster.followers();
        for (int tick = 0; tick < pauseTicks + PING_TICKS; tick++) {
            followers.forEach(follower -> follower.handle(new Input.Tick()));
            if (!cluster.allServe()) {
                return false;
            }
            if (tick >= pauseTicks) {
                leader.handle(new Input.Tick());
                cluster.settle();
            }
        }
        return true;
    }

    private static BroadcastCluster settled(Algorithm algorithm) {
        SplittableRandom random = new SplittableRandom(1);
        BroadcastCluster cluster = new BroadcastCluster(
                3,
                (ensemble, log, founders, id) -> algorithm == Algorithm.ZAB
                        ? new Zab(ensemble, ZabTiming.DEFAULT, log, ZabLimits.DEFAULT, founders, id)
                        : new MultiPaxos(
                                ensemble, PaxosTiming.DEFAULT, log, PaxosLimits.DEFAULT, founders, id, random.split()));
        cluster.serve();
        cluster.ticks(SETTLED_TICKS);
        return cluster;
    }
}
