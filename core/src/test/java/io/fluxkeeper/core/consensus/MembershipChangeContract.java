package io.fluxkeeper.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.MembershipReport;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The algorithm-independent contract for quorums during membership changes. */
public abstract class MembershipChangeContract {
    protected abstract BroadcastCluster cluster(int peers);

    /** The longest that peers wait to elect a leader after the link to their leader has closed. */
    protected abstract int electionTicksMax();

    private static TreeSet<PeerId> peers(int... ids) {
        return new TreeSet<>(IntStream.of(ids).mapToObj(PeerId::new).toList());
    }

    private static void configure(BroadcastCluster cluster, TreeSet<PeerId> wanted, int... ids) {
        for (int id : ids) {
            cluster.host(id).configure(wanted);
        }
    }

    private static void restart(BroadcastCluster cluster, TreeSet<PeerId> wanted, int id) {
        if (cluster.host(id).isUp()) {
            cluster.crash(cluster.host(id));
        }
        cluster.host(id).configure(wanted);
        cluster.restart(cluster.host(id));
    }

    /** Creates a serving ensemble of {@code members} peers; the remaining peers are down and empty. */
    private BroadcastCluster serving(int peers, int members) {
        return start(cluster(peers), members);
    }

    private static BroadcastCluster start(BroadcastCluster cluster, int members) {
        int[] ids = IntStream.rangeClosed(1, members).toArray();
        configure(cluster, peers(ids), ids);
        for (int id : ids) {
            cluster.host(id).start();
        }
        cluster.connectAll();
        cluster.runUntil("they serve", () -> served(cluster, ids));
        return cluster;
    }

    private static boolean served(BroadcastCluster cluster, int... ids) {
        return IntStream.of(ids)
                .allMatch(id -> cluster.host(id).isUp() && cluster.host(id).isServing());
    }

    private static boolean settled(BroadcastCluster cluster, TreeSet<PeerId> members, int... ids) {
        return IntStream.of(ids).allMatch(id -> {
            JointConfig known = cluster.host(id).disk().memory().members();
            return known != null
                    && known.proposed().isEmpty()
                    && known.committed().peers().equals(members);
        });
    }

    private static void commit(BroadcastCluster cluster, String payload) {
        cluster.commit(payload);
        assertThat(cluster.leader().applied().size())
                .isEqualTo(cluster.canonical().size());
    }

    /** Passes a member list to these peers, as if they had read it from the tree. */
    private static void write(BroadcastCluster cluster, TreeSet<PeerId> voters, int... readers) {
        TreeMap<PeerId, String> places = new TreeMap<>();
        voters.forEach(peer -> places.put(peer, "peer" + peer + ":1:2"));
        for (int id : readers) {
            cluster.host(id).handle(new Input.MemberListStored(voters, places));
        }
        cluster.connectAll();
    }

    /** Passes all peers a member list in which every peer that is not a voter is an observer. */
    private static void writeWithObservers(BroadcastCluster cluster, TreeSet<PeerId> voters) {
        TreeMap<PeerId, String> places = new TreeMap<>();
        cluster.ids.forEach(peer -> places.put(peer, "peer" + peer + ":1:2"));
        cluster.hosts().forEach(host -> host.handle(new Input.MemberListStored(voters, places)));
        cluster.connectAll();
    }

    @Test
    void electionDoesNotWaitForARemovedLeadersVote() {
        BroadcastCluster cluster = serving(3, 3);
        BroadcastHost removed = cluster.leader();
        TreeSet<PeerId> others = peers(1, 2, 3);
        others.remove(removed.id());
        write(cluster, others, 1, 2, 3);

        cluster.runUntil("it leads no more", () -> removed.role() != Role.LEADING);
        cluster.settle();

        assertThat(others).allMatch(peer -> cluster.host(peer).isServing());
    }

    @Test
    void anObserverDoesNotDelayAnElection() {
        BroadcastCluster observed = serving(4, 3);
        restart(observed, peers(1, 2, 3, 4), 4);
        writeWithObservers(observed, peers(1, 2, 3));
        observed.runUntil("the observer serves", observed::allServe);
        observed.ticks(100);

        assertThat(ticksForANewLeader(observed)).isLessThanOrEqualTo(electionTicksMax());
    }

    private static int ticksForANewLeader(BroadcastCluster cluster) {
        cluster.crash(cluster.leader());
        cluster.settle();
        int ticks = 0;
        for (; ticks < 1_000 && cluster.hosts().stream().noneMatch(MembershipChangeContract::leads); ticks++) {
            cluster.ticks(1);
        }
        return ticks;
    }

    private static boolean leads(BroadcastHost host) {
        return host.isUp() && host.isServing() && host.role() == Role.LEADING;
    }

    @Test
    void replacementPeerBecomesAVoterOnceCaughtUp() {
        BroadcastCluster cluster = serving(4, 3);
        commit(cluster, "a");
        write(cluster, peers(1, 2, 4), 1, 2, 3);
        cluster.ticks(100);
        assertThat(settled(cluster, peers(1, 2, 3), 1, 2, 3)).isTrue();

        restart(cluster, peers(1, 2, 3, 4), 4);
        write(cluster, peers(1, 2, 4), 4);
        cluster.runUntil("4 votes in the place of 3", () -> settled(cluster, peers(1, 2, 4), 1, 2, 4));
        assertThat(cluster.host(4).applied()).hasSize(cluster.canonical().size());
        cluster.crash(cluster.host(1));
        cluster.crash(cluster.host(3));
        cluster.runUntil("2 and 4 serve", () -> served(cluster, 2, 4));
        commit(cluster, "b");
    }

    @Test
    void theOldVotersStayInUseUntilAnotherVoterHasStoredTheCommit() {
        BroadcastCluster cluster = serving(3, 1);
        BroadcastHost leader = cluster.leader();
        TreeSet<PeerId> all = peers(1, 2, 3);
        restart(cluster, all, 2);
        restart(cluster, all, 3);
        write(cluster, all, 1, 2, 3);
        awaitJointConfiguration(cluster);
        cluster.hosts().forEach(host -> host.diskHeld = true);
        cluster.runUntil(
                "the leader commits",
                () -> leader.broadcast().members().proposed().isEmpty());
        assertThat(votersInUse(leader)).as("nobody has stored it").containsExactly(peers(1), all);

        leader.diskHeld = false;
        cluster.ticks(2);
        assertThat(votersInUse(leader)).as("only the leader has stored it").containsExactly(peers(1), all);

        cluster.host(2).diskHeld = false;
        cluster.ticks(2);
        assertThat(votersInUse(leader)).containsExactly(all);
        assertThat(votersInUse(cluster.host(2))).containsExactly(all);

        cluster.crash(leader);
        cluster.host(3).diskHeld = false;
        assertThat(votersInUse(cluster.host(2)))
                .as("a crash does not reopen the change")
                .containsExactly(all);
        cluster.runUntil(
                "2 and 3 elect a leader", () -> cluster.hosts().stream().anyMatch(MembershipChangeContract::leads));
        commit(cluster, "a");
    }

    @Test
    void aFollowerThatReachesOnlyItsLeaderSeesTheChangeComplete() {
        BroadcastCluster cluster = serving(4, 3);
        TreeSet<PeerId> all = peers(1, 2, 3, 4);
        List<BroadcastHost> followers =
                cluster.followers().stream().filter(BroadcastHost::isUp).toList();
        BroadcastHost follower = followers.get(0);
        int[] running = {cluster.leader().id().value(), follower.id().value(), 4};
        cluster.crash(followers.get(1));
        restart(cluster, all, 4);
        cluster.cut(follower, cluster.host(4));
        write(cluster, all, running);

        cluster.runUntil("the change is committed", () -> settled(cluster, all, running));

        assertThat(votersInUse(follower)).containsExactly(all);
    }

    @Test
    void aRemovedLeaderAdvisesItsStopOnlyOnceANewVoterHasStoredTheCommit() {
        BroadcastCluster cluster = serving(3, 3);
        BroadcastHost removed = cluster.leader();
        List<BroadcastHost> remaining = cluster.followers();
        write(cluster, new TreeSet<>(remaining.stream().map(BroadcastHost::id).toList()), 1, 2, 3);
        awaitJointConfiguration(cluster);
        remaining.forEach(host -> host.diskHeld = true);

        cluster.runUntil("it leads no more", () -> removed.role() != Role.LEADING);
        assertThat(removed.status().note()).contains("keep it running");

        remaining.forEach(host -> host.diskHeld = false);
        cluster.ticks(2);
        cluster.isolate(removed); // as the members do with a removed peer
        assertThat(removed.status().note()).contains("is no longer a member: stop it");
    }

    @Test
    void aRejectionFromBeforeTheChangeDoesNotMakeARemovedLeaderAdviseItsStop() {
        BroadcastCluster cluster = serving(3, 3);
        BroadcastHost removed = cluster.leader();
        List<BroadcastHost> remaining = cluster.followers();
        VoterSet old = removed.disk().memory().members().committed();
        noteAfterExclusion(removed, remaining.get(0).id().value(), old);
        write(cluster, new TreeSet<>(remaining.stream().map(BroadcastHost::id).toList()), 1, 2, 3);
        awaitJointConfiguration(cluster);
        remaining.forEach(host -> host.diskHeld = true);

        cluster.runUntil("it leads no more", () -> removed.role() != Role.LEADING);

        assertThat(removed.status().note()).contains("keep it running");
    }

    private static void awaitJointConfiguration(BroadcastCluster cluster) {
        cluster.runUntil(
                "all have stored the joint configuration",
                () -> cluster.hosts().stream().allMatch(host -> {
                    JointConfig stored = host.disk().memory().members();
                    return stored != null && !stored.proposed().isEmpty();
                }));
    }

    private static List<SortedSet<PeerId>> votersInUse(BroadcastHost host) {
        return host.broadcast().voterSetsInUse().stream()
                .map(VoterSet::peers)
                .distinct()
                .toList();
    }

    @Test
    void peerThatKnowsTheNewVotersButNotTheirAddressesSaysWhyItDoesNotServe() {
        BroadcastCluster cluster = serving(5, 3);
        write(cluster, peers(1, 4, 5), 2, 3);
        for (int id : List.of(4, 5)) {
            restart(cluster, peers(1, 2, 3, 4, 5), id);
            write(cluster, peers(1, 4, 5), id);
        }
        cluster.crash(cluster.host(1));
        cluster.runUntil("the change is complete", () -> settled(cluster, peers(1, 4, 5), 2, 4, 5));
        cluster.crash(cluster.host(4));
        cluster.crash(cluster.host(5));
        restart(cluster, peers(1, 2, 3), 1);
        cluster.runUntil("1 has learned the voters", () -> settled(cluster, peers(1, 4, 5), 1));
        cluster.crash(cluster.host(2));
        cluster.crash(cluster.host(3));

        restart(cluster, peers(1, 2, 3), 1);
        cluster.ticks(100);

        assertThat(cluster.host(1).status().note())
                .contains("lacks a majority of the peers 1, 4, 5", "List all members in --ensemble");
    }

    /** The new voters need only the entries from before the change, so a majority of the old ones must commit nothing later. */
    @Test
    void aWriteDuringTheJointConfigurationIsNotCommittedEarlyByTheOldVoters() {
        BroadcastCluster cluster = cluster(5);
        start(cluster, 3);
        BroadcastHost leader = cluster.leader();
        BroadcastHost follower = cluster.follower();
        List<BroadcastHost> joining = List.of(cluster.host(4), cluster.host(5));
        TreeSet<PeerId> next = peers(leader.id().value(), 4, 5);
        joining.forEach(host -> restart(cluster, peers(1, 2, 3, 4, 5), host.id().value()));
        writeWithObservers(cluster, peers(1, 2, 3));
        cluster.runUntil(
                "all have caught up",
                () -> cluster.allServe()
                        && joining.stream().allMatch(host -> host.disk().membership() == Membership.FOUNDED));
        writeWithObservers(cluster, next);
        cluster.settle();
        joining.forEach(host -> host.diskHeld = true);
        cluster.ticks(2);
        assertThat(leader.broadcast().members().proposed()).hasSize(1);

        cluster.swallowed = (to, message) -> !to.equals(leader.id())
                && !to.equals(follower.id())
                && message.lane() == PeerMessage.Lane.LOG
                && !(message instanceof MembershipState);
        Zxid stored = cluster.commit("only on two old voters");
        assertThat(follower.broadcast().lastLogged()).isEqualTo(stored);
        joining.forEach(host -> host.diskHeld = false);
        cluster.runUntil("the change is committed", () -> settled(cluster, next, 4, 5));
        cluster.crash(leader);
        cluster.isolate(follower);
        cluster.swallowed = (to, message) -> false;
        cluster.runUntil("the new voters serve", () -> served(cluster, 4, 5));
        commit(cluster, "by the new voters");

        assertThat(follower.applied()).isEmpty();
    }

    @Test
    void removedLeaderTransfersLeadership() {
        BroadcastCluster cluster = serving(3, 3);
        commit(cluster, "a");
        PeerId going = cluster.leader().id();
        TreeSet<PeerId> left = peers(1, 2, 3);
        left.remove(going);
        write(cluster, left, 1, 2, 3);
        cluster.runUntil(
                "another one leads",
                () -> left.stream()
                        .anyMatch(id -> cluster.host(id).isServing()
                                && cluster.host(id).status().role() == Role.LEADING));
        cluster.ticks(100);
        left.forEach(other -> cluster.cut(cluster.host(going), cluster.host(other)));
        cluster.ticks(100);
        assertThat(cluster.host(going).isServing()).isFalse();
        assertThat(left).allMatch(id -> cluster.host(id).isServing());
    }

    @Test
    void ensembleGrowsFromOneToThreeWhileServing() {
        BroadcastCluster cluster = serving(3, 1);
        commit(cluster, "a");
        restart(cluster, peers(1, 2, 3), 1);
        cluster.runUntil("it serves alone", () -> served(cluster, 1));
        commit(cluster, "b");
        restart(cluster, peers(1, 2, 3), 2);
        restart(cluster, peers(1, 2, 3), 3);
        cluster.runUntil("all serve", cluster::allServe);
        cluster.runUntil("three decide", () -> settled(cluster, peers(1, 2, 3), 1, 2, 3));
        commit(cluster, "c");
        cluster.crash(cluster.host(1));
        cluster.runUntil("the two others have everything", () -> served(cluster, 2, 3));
        assertThat(cluster.host(2).applied()).hasSize(cluster.canonical().size());
    }

    @Test
    void rollingRestartsResizeFromThreeToFiveAndBack() {
        BroadcastCluster cluster = serving(5, 3);
        commit(cluster, "a");
        for (int id = 1; id <= 5; id++) {
            restart(cluster, peers(1, 2, 3, 4, 5), id);
            cluster.runUntil("a leader", () -> cluster.hosts().stream().anyMatch(h -> h.isUp() && h.isServing()));
            commit(cluster, "with " + id);
        }
        cluster.runUntil("five decide", () -> settled(cluster, peers(1, 2, 3, 4, 5), 1, 2, 3, 4, 5));
        cluster.crash(cluster.host(1));
        cluster.crash(cluster.host(2));
        cluster.runUntil("three of five serve", () -> served(cluster, 3, 4, 5));
        commit(cluster, "without 1 and 2");
        cluster.restart(cluster.host(1));
        cluster.restart(cluster.host(2));
        cluster.runUntil("all serve", cluster::allServe);
        for (int id = 1; id <= 3; id++) {
            restart(cluster, peers(1, 2, 3), id);
            cluster.runUntil("a leader", () -> cluster.hosts().stream().anyMatch(h -> h.isUp() && h.isServing()));
        }
        cluster.runUntil("three decide", () -> settled(cluster, peers(1, 2, 3), 1, 2, 3));
        cluster.crash(cluster.host(4));
        cluster.crash(cluster.host(5));
        cluster.crash(cluster.host(3));
        cluster.runUntil("two of three serve", () -> served(cluster, 1, 2));
        commit(cluster, "by 1 and 2");
    }

    @Test
    void minorityConfiguredWithoutTheOthersCannotCommit() {
        BroadcastCluster cluster = serving(5, 5);
        restart(cluster, peers(1, 2, 3), 1);
        restart(cluster, peers(1, 2, 3), 2);
        cluster.isolate(cluster.host(3));
        cluster.heal(cluster.host(3), cluster.host(4));
        cluster.heal(cluster.host(3), cluster.host(5));
        cluster.runUntil("the majority serves", () -> served(cluster, 3, 4, 5));
        cluster.ticks(100);
        assertThat(cluster.host(1).isServing()).isFalse();
        assertThat(cluster.host(2).isServing()).isFalse();
    }

    @Test
    void wipedPeerLosesItsVoteAndIsPromotedAgain() {
        BroadcastCluster cluster = serving(3, 3);
        commit(cluster, "a");
        cluster.crash(cluster.host(2));
        cluster.host(2).wipe();
        cluster.restart(cluster.host(2));
        cluster.runUntil("it votes", () -> cluster.host(2).disk().membership() == Membership.FOUNDED);
        assertThat(cluster.host(2).disk().memory().boots().newest()).isGreaterThan(1_000);
        cluster.crash(cluster.host(3));
        cluster.runUntil("two serve", () -> served(cluster, 1, 2));
        commit(cluster, "b");
        restart(cluster, peers(1, 2, 3), 2);
        restart(cluster, peers(1, 2, 3), 3);
        cluster.runUntil("all serve", cluster::allServe);
        assertThat(cluster.hosts()).allMatch(host -> host.disk().membership() == Membership.FOUNDED);
    }

    /** Peer 1 lacks entries that 2 and 3 have acknowledged; 3 returns with a disk from before those entries. */
    @Test
    void peerWithRolledBackDiskDoesNotVote() {
        BroadcastCluster cluster = serving(3, 3);
        commit(cluster, "a");
        BroadcastDisk yesterday = cluster.host(3).copyOfDisk();
        restart(cluster, peers(1, 2, 3), 3);
        cluster.runUntil("all serve", cluster::allServe);
        cluster.crash(cluster.host(1));
        cluster.runUntil("two serve", () -> served(cluster, 2, 3));
        commit(cluster, "b");
        cluster.crash(cluster.host(2));
        cluster.crash(cluster.host(3));
        cluster.host(3).restore(yesterday);
        cluster.restart(cluster.host(1));
        cluster.restart(cluster.host(3));
        cluster.ticks(200);
        assertThat(cluster.hosts()).noneMatch(host -> host.isUp() && host.isServing());
        assertThat(cluster.host(3).disk().membership()).isEqualTo(Membership.LEARNER);

        cluster.restart(cluster.host(2));
        cluster.runUntil("all serve", cluster::allServe);
        cluster.runUntil("all have everything", cluster::allDelivered);
        cluster.runUntil("it votes again", () -> cluster.host(3).disk().membership() == Membership.FOUNDED);
        assertThat(cluster.canonical()).hasSize(2);
    }

    /** The directories of 2 and 3 were copied. Peer 1 is connected to the originals and reports that to the copies. */
    @Test
    void clonedPeersElectNoLeaderWhileTheOriginalsRun() {
        BroadcastCluster cluster = serving(3, 3);
        commit(cluster, "a");
        cluster.hosts().forEach(cluster::crash);
        cluster.restart(cluster.host(2));
        cluster.restart(cluster.host(3));
        for (int i = 0; i < 50; i++) {
            runsTwice(cluster, 2);
            runsTwice(cluster, 3);
            cluster.ticks(10);
            assertThat(served(cluster, 2) || served(cluster, 3)).isFalse();
        }
        assertThat(cluster.host(2).status().note()).contains("runs already", "stop one of the two processes");

        cluster.runUntil("they serve when the others are gone", () -> served(cluster, 2, 3));
        cluster.ticks(500);
        runsTwice(cluster, 2);
        runsTwice(cluster, 3);
        assertThat(served(cluster, 2, 3)).isTrue();
    }

    @Test
    void soleVoterDoesNotServeWhileAnotherEnsembleClaimsIt() {
        BroadcastCluster cluster = serving(1, 1);

        cluster.host(1).claim(new PeerId(2), 100);
        cluster.ticks(50);

        assertThat(cluster.host(1).status().note()).contains("peers [2] count this peer as a member");
        cluster.runUntil("it serves once the claims have ended", cluster::allServe);
    }

    private static void runsTwice(BroadcastCluster cluster, int id) {
        cluster.host(id).handle(new Input.DuplicateId(new PeerId(1), "peer " + id + " runs already"));
    }

    private static void acceptLoss(BroadcastCluster cluster, boolean accepted, int... ids) {
        for (int id : ids) {
            cluster.host(id).disk().acceptsLoss = accepted;
        }
    }

    @Test
    void acceptLossMakesThePeerWithNewestDataTheOnlyVoter() {
        BroadcastCluster cluster = serving(3, 3);
        commit(cluster, "a");
        cluster.hosts().forEach(cluster::crash);
        cluster.host(2).wipe();
        cluster.host(3).wipe();
        acceptLoss(cluster, true, 1);
        cluster.restart(cluster.host(1));
        cluster.runUntil("it serves alone", () -> served(cluster, 1));
        commit(cluster, "b");
        cluster.restart(cluster.host(2));
        cluster.restart(cluster.host(3));
        cluster.runUntil("all serve", cluster::allServe);
        cluster.runUntil("three decide", () -> settled(cluster, peers(1, 2, 3), 1, 2, 3));
        cluster.crash(cluster.host(1));
        cluster.runUntil("the others have everything", () -> served(cluster, 2, 3));
        assertThat(writes(cluster.host(3))).hasSize(2);
    }

    /** The procedure for the first releases, whose data does not record that peer 1 was the only member. */
    @Test
    void acceptLossOnAnEmptyPeerLetsThePeerWithDataServe() {
        BroadcastCluster cluster = serving(3, 1);
        commit(cluster, "a");
        cluster.crash(cluster.host(1));
        cluster.host(1).disk().forgetMembers();
        configure(cluster, peers(1, 2, 3), 1, 2, 3);
        cluster.startAll();
        cluster.ticks(300);
        assertThat(cluster.hosts()).noneMatch(BroadcastHost::isServing);

        cluster.crash(cluster.host(2));
        acceptLoss(cluster, true, 2);
        cluster.restart(cluster.host(2));
        cluster.runUntil("all serve", cluster::allServe);
        assertThat(cluster.hosts()).allMatch(host -> writes(host).size() == 1);
    }

    @Test
    void acceptLossFlagLeftInTheConfigurationAppliesOnlyOnce() {
        BroadcastCluster cluster = cluster(3);
        acceptLoss(cluster, true, 1, 2, 3);
        cluster.serve();
        BroadcastDisk old = cluster.host(1).copyOfDisk();
        commit(cluster, "a");
        cluster.hosts().forEach(cluster::crash);
        cluster.host(1).restore(old);
        cluster.host(2).restore(old);
        acceptLoss(cluster, true, 1, 2);
        cluster.restart(cluster.host(1));
        cluster.ticks(300);
        assertThat(cluster.host(1).isServing()).isFalse();
    }

    @Test
    void acceptLossExpiresOnceThePeerHasServed() {
        BroadcastCluster cluster = cluster(3);
        acceptLoss(cluster, true, 1, 2, 3);
        cluster.serve();
        commit(cluster, "a");
        cluster.isolate(cluster.host(1));
        cluster.runUntil("two serve", () -> served(cluster, 2, 3));
        cluster.ticks(1_000);
        assertThat(cluster.host(1).isServing()).isFalse();
        assertThat(settled(cluster, peers(1, 2, 3), 1)).isTrue();
    }

    /** Peer 1 is cut off and has forced a configuration, while peers 2 and 3 serve. */
    private BroadcastCluster splitByUnsafeRecovery() {
        BroadcastCluster cluster = serving(3, 3);
        commit(cluster, "a");
        cluster.crash(cluster.host(1));
        acceptLoss(cluster, true, 1);
        cluster.isolate(cluster.host(1));
        cluster.runUntil("two serve", () -> served(cluster, 2, 3));
        cluster.restart(cluster.host(1));
        cluster.runUntil("one serves alone", () -> served(cluster, 1));
        return cluster;
    }

    @Test
    void peerForcedToServeAloneByMistakeYieldsAndKeepsItsData() {
        BroadcastCluster cluster = splitByUnsafeRecovery();
        cluster.host(1).propose("alone");
        cluster.settle();
        assertThat(writes(cluster.host(1))).hasSize(2);

        cluster.healAll();
        cluster.ticks(100);
        assertThat(cluster.host(2).isServing()).isTrue();
        assertThat(cluster.host(3).isServing()).isTrue();
        assertThat(cluster.host(1).isServing()).isFalse();
        assertThat(writes(cluster.host(1))).hasSize(2);
        assertThat(cluster.host(1).status().note()).contains("--accept-loss");
        assertThat(settled(cluster, peers(1, 2, 3), 2, 3)).isTrue();
    }

    @Test
    void aRecoveryIsFinalOnceTheOperatorHasChangedTheMembers() {
        BroadcastCluster cluster = splitByUnsafeRecovery();
        write(cluster, peers(1, 3), 1);
        cluster.host(1).propose("alone");
        cluster.settle();

        cluster.healAll();

        cluster.runUntil("the listed peer joins", () -> served(cluster, 1, 3));
        assertThat(writes(cluster.host(3))).hasSize(2);
    }

    @Test
    void aMajorityThatStartsWaitsForTheLinkWithAPeerThatHasContinuedAlone() {
        BroadcastCluster cluster = serving(3, 3);
        commit(cluster, "a");
        cluster.hosts().forEach(cluster::crash);
        acceptLoss(cluster, true, 3);
        cluster.isolate(cluster.host(3));
        cluster.restart(cluster.host(3));
        cluster.runUntil("one serves alone", () -> served(cluster, 3));
        commit(cluster, "b");
        TreeMap<PeerId, Integer> places = new TreeMap<>();
        cluster.ids.forEach(peer -> places.put(peer, ("peer" + peer + ":1:2").hashCode()));
        MembershipReport report =
                new MembershipReport(cluster.host(3).disk().memory().members().committed(), places);

        for (int id : List.of(1, 2)) {
            cluster.restart(cluster.host(id));
            write(cluster, peers(1, 2, 3), id);
            cluster.host(id).handle(new Input.Excluded(new PeerId(3), report));
        }
        cluster.ticks(50);
        cluster.healAll();

        cluster.runUntil("all serve", cluster::allServe);
        assertThat(cluster.hosts()).allMatch(host -> writes(host).size() == 2);
    }

    /** Zxids are fencing tokens, and other systems have seen those of the lost writes. */
    @Test
    void unsafeRecoveryNeverReusesTheZxidsOfLostWrites() {
        BroadcastCluster cluster = serving(5, 5);
        commit(cluster, "a");
        cluster.crash(cluster.host(1));
        cluster.crash(cluster.host(2));
        cluster.runUntil("three serve", () -> served(cluster, 3, 4, 5));
        List.of("b", "c", "d").forEach(lost -> commit(cluster, lost));
        Zxid lost = lastApplied(cluster.leader());
        List.of(3, 4, 5).forEach(id -> cluster.crash(cluster.host(id)));
        cluster.canonical().subList(1, 4).clear();

        acceptLoss(cluster, true, 1);
        cluster.restart(cluster.host(1));
        cluster.restart(cluster.host(2));
        cluster.runUntil("the survivors serve", () -> served(cluster, 1, 2));
        commit(cluster, "e");
        cluster.ticks(10);

        assertThat(lastApplied(cluster.host(1))).isGreaterThan(lost).isEqualTo(lastApplied(cluster.host(2)));
    }

    /** The applied entries, without the no-op with which Multi-Paxos skips lost slots. */
    private static List<ReplicatedEntry> writes(BroadcastHost host) {
        return host.applied().stream()
                .filter(entry -> entry.payload().length > 0)
                .toList();
    }

    private static Zxid lastApplied(BroadcastHost host) {
        return host.applied().get(host.applied().size() - 1).zxid();
    }

    @Test
    void aPeerWithALongerAbandonedHistoryNeverLeads() {
        BroadcastCluster cluster = serving(3, 3);
        commit(cluster, "a");
        cluster.crash(cluster.host(1));
        cluster.runUntil("two serve", () -> served(cluster, 2, 3));
        List.of("b", "c", "d", "e").forEach(lost -> commit(cluster, lost));
        cluster.host(3).checkpoint();
        cluster.crash(cluster.host(2));
        cluster.crash(cluster.host(3));
        cluster.host(2).wipe();
        cluster.host(3).disk().forgetSyncedBallot();
        cluster.canonical().subList(1, 5).clear();
        acceptLoss(cluster, true, 1);
        cluster.restart(cluster.host(1));
        cluster.restart(cluster.host(2));
        cluster.runUntil("three are voters", () -> served(cluster, 1, 2) && settled(cluster, peers(1, 2, 3), 1, 2));
        cluster.restart(cluster.host(3));
        cluster.ticks(100);

        cluster.crash(cluster.host(1));
        cluster.ticks(100);
        cluster.restart(cluster.host(1));

        cluster.runUntil("the survivors serve", () -> served(cluster, 1, 2));
        assertThat(writes(cluster.host(2))).hasSize(1);
    }

    @Test
    void aRemovedPeerAdvisesAStopOnlyOnceItsVoteIsNotNeeded() {
        BroadcastCluster cluster = serving(3, 3);
        cluster.crash(cluster.host(1));
        cluster.crash(cluster.host(2));
        write(cluster, peers(1), 3);
        cluster.runUntil("it stops serving", () -> !served(cluster, 3));
        VoterSet old = cluster.host(3).disk().memory().members().committed();
        VoterSet next = old.next(1, peers(1));
        BroadcastHost removed = cluster.host(3);

        assertThat(noteAfterExclusion(removed, 1, old)).contains("keep it running");
        assertThat(noteAfterExclusion(removed, 2, next))
                .as("only a peer that is removed too has stored the commit")
                .contains("keep it running");
        assertThat(noteAfterExclusion(removed, 1, next)).contains("no longer a member: stop it");
        assertThat(noteAfterExclusion(removed, 2, old))
                .as("a lagging peer does not take the advice back")
                .contains("no longer a member: stop it");
    }

    private static String noteAfterExclusion(BroadcastHost host, int by, VoterSet voters) {
        host.handle(new Input.Excluded(new PeerId(by), new MembershipReport(voters, new TreeMap<>())));
        return host.status().note();
    }
}
