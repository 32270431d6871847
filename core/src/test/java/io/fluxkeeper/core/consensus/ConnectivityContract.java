package io.fluxkeeper.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Links fail for ever, and an algorithm must commit wherever one voter still reaches a quorum. */
public abstract class ConnectivityContract {
    /** Four election timeouts of the test clusters. */
    private static final int ELECTION_TICKS_MAX = 80;

    private static final int HISTORY_ENTRIES = 4;

    protected abstract BroadcastCluster cluster(int peers, int historyEntriesKept);

    @ParameterizedTest
    @CsvSource({"0, false", "2, true", "30, true"})
    void theOnlyPeerThatReachesAQuorumLeads(int missed, boolean leaderCutOff) {
        BroadcastCluster cluster = serving(5, 5);
        BroadcastHost hub = cluster.host(1);
        cluster.isolate(hub);
        commitAndCheckpoint(cluster, missed);

        cutAllBut(cluster, hub);
        for (int spoke = 2; spoke <= (leaderCutOff ? 4 : 5); spoke++) {
            cluster.heal(hub, cluster.host(spoke));
        }
        cluster.ticks(ELECTION_TICKS_MAX);

        assertThat(cluster.leader()).isSameAs(hub);
        Zxid next = cluster.commit("after");
        assertThat(cluster.host(4).appliedZxids()).endsWith(next);
        assertThat(hub.applied())
                .filteredOn(entry -> entry.payload().length > 0)
                .hasSize(missed + 1);
    }

    @Test
    void aFailedSnapshotTransferToTheCandidateIsRepeated() {
        BroadcastCluster cluster = serving(5, 5);
        BroadcastHost hub = cluster.host(1);
        cluster.isolate(hub);
        commitAndCheckpoint(cluster, 30);
        cutAllBut(cluster, hub);
        hub.fetchesFail = true;
        cluster.heal(hub, cluster.host(2));
        cluster.heal(hub, cluster.host(3));
        cluster.ticks(ELECTION_TICKS_MAX);
        assertThat(hub.isServing()).isFalse();

        hub.fetchesFail = false;
        cluster.ticks(ELECTION_TICKS_MAX);

        assertThat(cluster.leader()).isSameAs(hub);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 12, 25})
    void aFlappingLinkDoesNotDeposeTheLeader(int periodTicks) {
        BroadcastCluster cluster = serving(5, 1);
        BroadcastHost leader = cluster.leader();
        long epoch = leader.status().epoch();

        for (int flap = 0; flap < 10; flap++) {
            cluster.cut(leader, cluster.host(5));
            cluster.cut(leader, cluster.host(4));
            cluster.ticks(periodTicks);
            cluster.commit("during");
            cluster.healAll();
            cluster.ticks(periodTicks);
        }

        assertThat(cluster.leader()).isSameAs(leader);
        assertThat(leader.status().epoch()).isEqualTo(epoch);
    }

    @Test
    void everyGraphOfThreeVotersCommitsIfItCan() {
        everyGraph(3, 3);
    }

    /** Each graph gets one old leader, or all five with {@code -Dgraphs.leaders=5}. */
    @Test
    @Tag("long")
    void everyGraphOfFiveVotersCommitsIfItCan() {
        everyGraph(5, Integer.getInteger("graphs.leaders", 1));
    }

    private void everyGraph(int peers, int leaders) {
        for (int bits = 0; bits < Connectivity.count(peers); bits++) {
            for (int turn = 0; turn < leaders; turn++) {
                Connectivity graph = new Connectivity(peers, bits);
                int oldLeader = 1 + (bits + turn) % peers;
                try {
                    commitsIfItCan(graph, oldLeader);
                } catch (AssertionError failed) {
                    throw new AssertionError("graph " + graph + " after leader " + oldLeader, failed);
                }
            }
        }
    }

    private void commitsIfItCan(Connectivity graph, int oldLeader) {
        BroadcastCluster cluster = serving(graph.peers(), oldLeader);
        leaveLogsOfDifferentLengths(cluster, new SplittableRandom(graph.bits() * 8L + oldLeader));
        for (BroadcastHost a : cluster.hosts()) {
            cluster.isolate(a, other -> !graph.links(a.id(), other));
        }
        for (BroadcastHost a : cluster.hosts()) {
            graph.neighbours(a.id()).forEach(other -> cluster.heal(a, cluster.host(other)));
        }

        cluster.ticks(ELECTION_TICKS_MAX);

        if (graph.allowsLeader()) {
            Zxid next = cluster.commit("after");
            assertThat(graph.neighbours(cluster.leader().id()))
                    .as("%s", cluster.hosts())
                    .allSatisfy(
                            id -> assertThat(cluster.host(id).appliedZxids()).endsWith(next));
        } else {
            assertThat(cluster.hosts()).noneMatch(BroadcastHost::isServing);
        }
    }

    /** The leader loses some followers, one after another, so its last entries may be uncommitted. */
    private static void leaveLogsOfDifferentLengths(BroadcastCluster cluster, SplittableRandom random) {
        BroadcastHost leader = cluster.leader();
        List<BroadcastHost> followers = cluster.followers();
        for (int losses = random.nextInt(followers.size() + 2); losses >= 0; losses--) {
            if (leader.broadcast().availability() == AtomicBroadcast.Availability.READY) {
                commitAndCheckpoint(cluster, random.nextInt(2 * HISTORY_ENTRIES));
            }
            if (losses > 0) {
                cluster.cut(leader, followers.get(random.nextInt(followers.size())));
            }
        }
    }

    private static void commitAndCheckpoint(BroadcastCluster cluster, int entries) {
        for (int i = 0; i < entries; i++) {
            cluster.commit("before");
        }
        cluster.hosts().forEach(BroadcastHost::checkpoint);
    }

    private static void cutAllBut(BroadcastCluster cluster, BroadcastHost hub) {
        cluster.hosts().stream().filter(host -> host != hub).forEach(cluster::isolate);
    }

    private BroadcastCluster serving(int peers, int leader) {
        BroadcastCluster cluster = cluster(peers, HISTORY_ENTRIES);
        cluster.serve();
        BroadcastHost wanted = cluster.host(leader);
        if (cluster.leader() != wanted) {
            cluster.leader().handle(new Input.TransferLeadership(wanted.id()));
            cluster.runUntil("the leader has changed", () -> cluster.allServe() && cluster.leader() == wanted);
        }
        return cluster;
    }
}
