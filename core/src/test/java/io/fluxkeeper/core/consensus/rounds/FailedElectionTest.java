package io.fluxkeeper.core.consensus.rounds;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.zab.ZabMessage;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Zab elects a leader in a joint configuration, and a peer with a newer log is the first to promise its epoch. */
class FailedElectionTest {
    private final BroadcastCluster cluster = ObservedEnsemble.serving(Algorithm.ZAB, 5, 3, 1);
    private final BroadcastHost ahead = cluster.host(4);

    @Test
    void anObserverThatIsAheadDeposesNobody() {
        loseTheLeaderWhileChangingTo(1, 2, 5);

        cluster.settle();

        assertThat(candidacies()).isEqualTo(1);
        cluster.swallowed = (to, message) -> false;
        cluster.runUntil("the observer serves", ahead::isServing);
    }

    @Test
    void failedElectionsBackOffAndEndWithTheNewestLog() {
        loseTheLeaderWhileChangingTo(1, 2, 4, 5);

        cluster.ticks(50);
        long early = candidacies();
        cluster.ticks(100);

        assertThat(candidacies() - early)
                .as("candidacies in 100 ticks, once the delay has grown to half of initTicks")
                .isBetween(5L, 10L);
        cluster.swallowed = (to, message) -> false;
        cluster.runUntil("the new voter serves", ahead::isServing);
        assertThat(cluster.leader().applied()).map(Clients::payload).containsExactly("x");
    }

    /** Only {@link #ahead} gets the last entry. */
    private void loseTheLeaderWhileChangingTo(int... voters) {
        TreeSet<PeerId> wanted =
                new TreeSet<>(IntStream.of(voters).mapToObj(PeerId::new).toList());
        cluster.hosts().forEach(host -> ObservedEnsemble.storeMemberList(cluster, host, wanted));
        cluster.runUntil(
                "the configuration is joint",
                () -> !ahead.broadcast().members().proposed().isEmpty());
        BroadcastHost leader = cluster.leader();
        cluster.silent = (from, to) -> from.equals(leader.id()) && !to.equals(ahead.id());
        Zxid last = cluster.commit("x");
        cluster.swallowed = (to, message) -> wouldEndTheElections(message, last);
        cluster.hosts().forEach(host -> host.trace.clear());
        cluster.crash(leader);
    }

    private static boolean wouldEndTheElections(PeerMessage message, Zxid newest) {
        return message instanceof ZabMessage.AckEpoch ack && !ack.last().equals(newest)
                || message instanceof ZabMessage.Vote vote
                        && vote.role() == Role.LOOKING
                        && vote.candidate() != null
                        && vote.candidate().last().equals(newest);
    }

    private long candidacies() {
        return cluster.hosts().stream()
                .flatMap(host -> host.traced(Effect.StatusChanged.class).stream())
                .filter(changed -> changed.status().role() == Role.LEADING)
                .count();
    }
}
