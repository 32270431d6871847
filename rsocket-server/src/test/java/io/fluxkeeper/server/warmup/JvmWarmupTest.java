package io.fluxkeeper.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.PeerMessageCodec;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.paxos.MultiPaxos;
import io.fluxkeeper.core.consensus.paxos.PaxosCodec;
import io.fluxkeeper.core.consensus.paxos.PaxosLimits;
import io.fluxkeeper.core.consensus.paxos.PaxosTiming;
import io.fluxkeeper.core.consensus.zab.Zab;
import io.fluxkeeper.core.consensus.zab.ZabCodec;
import io.fluxkeeper.core.consensus.zab.ZabLimits;
import io.fluxkeeper.core.consensus.zab.ZabTiming;
import io.fluxkeeper.core.replica.contract.PeerFrameCodec;
import io.fluxkeeper.core.replica.contract.ReplicaMessageCodec;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class JvmWarmupTest {
    /** Two session opens, one create, 4 × 70 writes, nine other requests, two session moves and one session close. */
    private static final int ALL_REQUESTS = 2 + 1 + 4 * 70 + 9 + 2 + 1;

    @Test
    void withZabEveryRequestIsAnsweredAlsoAfterTheLeadersDeath() {
        assertThat(played(
                        ensemble -> new Zab(ensemble, ZabTiming.DEFAULT, RecoveredLog.EMPTY, ZabLimits.DEFAULT, 1),
                        new ZabCodec()))
                .isEqualTo(ALL_REQUESTS);
    }

    @Test
    void withMultiPaxosEveryRequestIsAnsweredAlsoAfterTheLeadersDeath() {
        SplittableRandom seeds = new SplittableRandom(1);
        assertThat(played(
                        ensemble -> new MultiPaxos(
                                ensemble,
                                PaxosTiming.DEFAULT,
                                RecoveredLog.EMPTY,
                                PaxosLimits.DEFAULT,
                                ensemble.peers(),
                                1,
                                seeds.split()),
                        new PaxosCodec()))
                .isEqualTo(ALL_REQUESTS);
    }

    private static int played(Function<Ensemble, AtomicBroadcast> broadcasts, PeerMessageCodec codec) {
        return new JvmWarmup(broadcasts, new PeerFrameCodec(List.of(codec, new ReplicaMessageCodec()))).run();
    }
}
