package io.fluxkeeper.core.consensus.paxos;

import static io.fluxkeeper.core.consensus.paxos.PaxosScript.ONE;
import static io.fluxkeeper.core.consensus.paxos.PaxosScript.TWO;
import static io.fluxkeeper.core.consensus.paxos.PaxosScript.slot;
import static io.fluxkeeper.core.consensus.paxos.PaxosScript.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The proposals of a deposed leader stay void once a later leader has served without them. */
class BallotSyncTest {
    private static final Ballot B1 = Ballot.of(1, ONE);
    private static final Ballot B2 = Ballot.of(2, TWO);

    @ParameterizedTest
    @CsvSource({"0, false, false", "0, true, false", "0, false, true", "1, false, false", "1, true, true"})
    void aLaterElectionRevivesNothing(int writes, boolean rejoins, boolean restarts) {
        PaxosCluster cluster = PaxosCluster.serving(3);
        BroadcastHost deposed = cluster.leader();
        cluster.isolate(deposed);
        List.of("stale", "also stale", "stale too").forEach(deposed::propose);
        cluster.runUntil(
                "the others serve",
                () -> cluster.hosts().stream().allMatch(host -> host.isServing() == (host != deposed)));
        BroadcastHost successor = cluster.leader();
        List<BroadcastHost> survivors = cluster.followers();
        IntStream.range(0, writes).forEach(write -> cluster.commit("fresh"));
        if (rejoins) {
            cluster.healAll();
            cluster.runUntil("all serve", cluster::allServe);
        }

        cluster.crash(successor);
        if (restarts) {
            survivors.forEach(cluster::crash);
            survivors.forEach(cluster::restart);
        }
        cluster.healAll();
        cluster.runUntil("the survivors serve", () -> survivors.stream().allMatch(BroadcastHost::isServing));

        assertThat(cluster.canonical()).hasSize(writes);
        assertThat(cluster.leader().broadcast().lastLogged()).isEqualTo(slot(writes));
    }

    @Test
    void aFollowerStoresTheValuesAndThenTheBallotBeforeItConfirmsAHeartbeat() {
        PaxosScript peer = follower();
        PaxosFollowerSession session = peer.last(PaxosMessage.Join.class).session();
        peer.receive(TWO, new PaxosMessage.Accept(session, Zxid.ZERO, List.of(BroadcastCluster.bytes("a"))));
        peer.receive(TWO, new PaxosMessage.Accept(session, slot(1), List.of()));
        assertThat(peer.host.traced(Effect.Persist.class))
                .noneMatch(persist -> persist.record() instanceof DurableRecord.MembershipUpdate);

        peer.host.persistOneEvenIfHeld();
        peer.receive(TWO, new PaxosMessage.Heartbeat(B2, 8));
        assertThat(peer.last(PaxosMessage.Pong.class).round()).isZero();

        peer.persist();
        assertThat(peer.host.disk().memory().syncedBallot()).isEqualTo(B2.number());
        assertThat(peer.last(PaxosMessage.Pong.class).round()).isEqualTo(8);
    }

    @Test
    void aFollowerOfAnOlderReleaseSyncsWhenItIsToldToServe() {
        PaxosScript peer = follower();
        PaxosFollowerSession session = peer.last(PaxosMessage.Join.class).session();

        peer.receive(TWO, new PaxosMessage.Decided(session, Zxid.ZERO, 0, true)).persist();

        assertThat(peer.last(PaxosMessage.Pong.class).round()).isEqualTo(7);
        assertThat(peer.host.broadcast().lastLogged()).isEqualTo(Zxid.ZERO);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderServesOnlyWhenItAndAFollowerHaveSynced(boolean leaderFirst) {
        PaxosScript peer = PaxosScript.peer(1, B1, List.of()).lead(TWO);
        PaxosFollowerSession session =
                new PaxosFollowerSession(peer.last(PaxosMessage.Heartbeat.class).ballot(), 1);
        peer.receive(TWO, new PaxosMessage.Join(session, PaxosScript.ENSEMBLE, Zxid.ZERO, 0, true));
        peer.receive(TWO, new PaxosMessage.Pong(session, leaderFirst ? 0 : 1, false));
        if (leaderFirst) {
            peer.persist();
        }
        assertThat(peer.host.isServing()).isFalse();

        peer.receive(TWO, new PaxosMessage.Pong(session, 1, false)).persist();

        assertThat(peer.host.isServing()).isTrue();
    }

    private static PaxosScript follower() {
        return PaxosScript.peer(1, B1, List.of(), vote(B1, 2, "stale"))
                .receive(TWO, new PaxosMessage.Heartbeat(B2, 7))
                .persist();
    }
}
