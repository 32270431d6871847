package io.fluxkeeper.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.consensus.membership.MembershipReport;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The algorithm-independent contract for a peer 1 that runs with {@code --accept-loss} although it has missed writes. */
public abstract class UnsafeRecoveryContract {
    private BroadcastCluster cluster;

    /** The writes of the peers that peer 1 has lost contact with. */
    private List<ReplicatedEntry> majorityHistory;

    /** Under Zab, each process of the cluster must skip as many epochs as it can. */
    protected abstract BroadcastCluster cluster(int peers);

    private BroadcastHost host(int id) {
        return cluster.host(id);
    }

    private void runUntilServing(int... ids) {
        cluster.runUntil("they serve", () -> IntStream.of(ids).allMatch(id -> host(id).isServing()));
    }

    private void restart(int id) {
        cluster.crash(host(id));
        cluster.restart(host(id));
    }

    private void restartWithAcceptLoss(int id) {
        host(id).disk().acceptsLoss = true;
        restart(id);
    }

    /** Cuts the first peers off, and lets the others commit a write. */
    private void split(int peers, int minority) {
        cluster = cluster(peers);
        cluster.serve();
        cluster.commit("shared");
        cluster.ticks(5);
        for (int id = 1; id <= minority; id++) {
            cluster.isolate(host(id), other -> other.value() > minority);
        }
        cluster.ticks(50);
        runUntilServing(IntStream.rangeClosed(minority + 1, peers).toArray());
        cluster.commit("majority");
        cluster.ticks(5);
    }

    /** Lets peer 1 continue alone, and returns the zxid of its first write. */
    private Zxid continueAlone() {
        majorityHistory = List.copyOf(cluster.canonical());
        cluster.canonical().subList(1, majorityHistory.size()).clear();
        restartWithAcceptLoss(1);
        assertThat(host(1).status().note()).startsWith("--accept-loss: if no leader is elected in time");
        runUntilServing(1);
        Zxid written = host(1).propose("alone");
        cluster.ticks(5);
        cluster.hosts().forEach(host -> host.lineage = Lineage.LACKS_CHANGES);
        return written;
    }

    private void expectMajorityHistory() {
        cluster.canonical().clear();
        cluster.canonical().addAll(majorityHistory);
    }

    /** Runs while the messages from one peer to another stay in flight. */
    private void ticksDelaying(int count, int from, int to) {
        BroadcastCluster.Link slow = cluster.link(new PeerId(from), new PeerId(to));
        for (int tick = 0; tick < count; tick++) {
            cluster.hosts().forEach(host -> host.handle(new Input.Tick()));
            for (boolean moved = true; moved; ) {
                moved = false;
                for (BroadcastHost host : cluster.hosts()) {
                    moved |= host.persistOne();
                    moved |= host.transferOne();
                }
                for (BroadcastCluster.Link link : cluster.links()) {
                    for (PeerId sender : List.of(link.pair.low(), link.pair.high())) {
                        for (PeerMessage.Lane lane : PeerMessage.Lane.values()) {
                            moved |= (link != slow || sender.value() != from) && link.deliverOne(sender, lane);
                        }
                    }
                }
            }
        }
    }

    private VoterSet voters(int id) {
        return host(id).disk().memory().members().committed();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void intactMajorityContinuesIfItsReportCrossesWithTheForcedConfiguration(boolean restartsMeanwhile) {
        split(3, 1);
        continueAlone();
        cluster.heal(host(1), host(2)); // peer 2 reports that it serves
        cluster.cut(host(2), host(3));
        expectMajorityHistory();
        host(3).checkpoint(); // so that it still knows which entries are committed
        restart(3);
        cluster.heal(host(1), host(3));
        ticksDelaying(8, 2, 1);
        assertThat(voters(3)).isEqualTo(voters(1)).matches(VoterSet::isForced);
        assertThat(host(3).disk().recover().acceptedEpoch())
                .as("peer 3 has made a promise to peer 1")
                .isGreaterThanOrEqualTo(voters(1).leadership());
        if (restartsMeanwhile) {
            restart(3);
        }

        cluster.healAll();

        runUntilServing(2, 3);
        cluster.commit("later");
        cluster.ticks(100);
        assertThat(List.of(host(2), host(3))).allSatisfy(host -> {
            assertThat(host.status().membership()).isEqualTo(Membership.FOUNDED);
            assertThat(host.applied()).hasSize(3);
        });
        assertThat(host(1).status().note()).contains("keeps its data and has stopped serving");
    }

    /** The majority reaches the recovered peer before that reaches them, so they get its rejections first. */
    @Test
    void intactMajorityContinuesIfTheRecoveredPeerListsAddressesThatHaveLedToIt() {
        split(5, 1);
        continueAlone();
        expectMajorityHistory();
        for (int id = 2; id <= 5; id++) {
            cluster.crash(host(id));
            host(id).disk().rememberReachedAt("outside:" + id);
            cluster.restart(host(id));
            runUntilServing(2, 3, 4, 5);
        }
        List<BroadcastHost> majority = cluster.hosts().subList(1, 5);
        majority.forEach(host -> host.handle(provisionalRejection()));
        assertThat(majority).allMatch(BroadcastHost::isServing);

        BroadcastHost restarted = majority.stream()
                .filter(host -> host.role() != Role.LEADING)
                .findFirst()
                .orElseThrow();
        cluster.crash(restarted);
        cluster.swallowed = (to, message) -> to.equals(restarted.id()) && !(message instanceof MembershipState);
        cluster.restart(restarted);
        cluster.settle();
        assertThat(restarted.isServing()).isFalse();
        restarted.handle(provisionalRejection());
        assertThat(String.valueOf(restarted.status().note())).doesNotContain("has continued without this peer");
    }

    @Test
    void servingMajorityPausesForARecoveredPeerThatGivesItsIdsToNewMachines() {
        split(3, 1);
        continueAlone();

        host(2).handle(provisionalRejection());
        host(3).handle(provisionalRejection());
        cluster.ticks(5);

        assertThat(List.of(host(2), host(3))).noneMatch(BroadcastHost::isServing);
    }

    /** A rejection by peer 1, which lists all members at addresses that are in nobody's flag. */
    private Input.Excluded provisionalRejection() {
        TreeMap<PeerId, Integer> addresses = new TreeMap<>();
        cluster.ids.forEach(id -> addresses.put(id, ("outside:" + id).hashCode()));
        return new Input.Excluded(new PeerId(1), new MembershipReport(voters(1), addresses));
    }

    @Test
    void followerOfAnOverruledGenerationLosesItsVote() {
        split(5, 2);
        continueAlone();
        assertThat(host(2).isServing()).isTrue();

        expectMajorityHistory();
        cluster.healAll();
        cluster.ticks(100);

        assertThat(host(2).status().membership()).isEqualTo(Membership.LEARNER);
    }

    @Test
    void overruledPeerHasNoVoteAfterACrashBetweenItsTwoRecords() {
        split(3, 1);
        continueAlone();
        BroadcastDisk before = host(1).copyOfDisk();
        cluster.healAll();
        cluster.settle();
        before.keepMembershipFileOf(host(1).disk());
        cluster.crash(host(1));
        host(1).restore(before);
        cluster.isolate(host(1));

        cluster.restart(host(1));

        assertThat(host(1).status().membership()).isEqualTo(Membership.LEARNER);
    }

    @Test
    void supersededPeerStaysStoppedAndSaysWhyAfterALinkHasBroughtTheConfiguration() {
        split(3, 1);
        continueAlone();
        TreeSet<PeerId> members = new TreeSet<>(List.of(new PeerId(1)));
        host(1).handle(new Input.MemberListStored(members, new TreeMap<>(Map.of(new PeerId(1), "peer1:1:2"))));
        cluster.settle();
        VoterSet recovered = voters(1);
        Input.Excluded rejection = new Input.Excluded(new PeerId(1), new MembershipReport(recovered, new TreeMap<>()));
        host(2).handle(rejection);
        host(3).handle(rejection);
        cluster.ticks(100);
        assertThat(List.of(host(2), host(3))).noneMatch(BroadcastHost::isServing);

        members.add(new PeerId(2));
        host(1).handle(new Input.MemberListStored(
                members, new TreeMap<>(Map.of(new PeerId(1), "peer1:1:2", new PeerId(2), "new:1:2"))));
        cluster.healAll();
        cluster.ticks(100);

        assertThat(List.of(host(2), host(3))).allSatisfy(host -> {
            assertThat(voters(host.id().value())).isEqualTo(recovered);
            assertThat(host.status().note()).contains("the ensemble has continued without this peer");
        });
    }

    @Test
    void lostPeersThatHaveOnlyHeardOfTheNewVotersElectNoLeader() {
        split(3, 1);
        host(3).checkpoint();
        cluster.crash(host(2));
        cluster.crash(host(3));
        BroadcastDisk replaced = host(2).copyOfDisk();
        host(2).wipe();
        continueAlone();
        host(2).lineage = Lineage.GOES_ON;
        cluster.healAll();
        cluster.restart(host(2));
        cluster.runUntil("the recovery is final", () -> !voters(1).isForced());
        cluster.crash(host(2));
        expectMajorityHistory();
        cluster.restart(host(3));
        cluster.settle();
        assertThat(voters(3)).isEqualTo(voters(1));
        cluster.crash(host(1));

        host(2).restore(replaced);
        cluster.restart(host(2));
        cluster.ticks(100);

        assertThat(List.of(host(2), host(3))).allSatisfy(host -> {
            assertThat(host.role()).isNotEqualTo(Role.LEADING);
            assertThat(host.status().note()).contains("the voters have changed while this peer was away");
        });
    }

    /** Peer 1 yields to the majority, which then loses the disk of peer 3. */
    private Zxid overruleAndLoseTheMajority() {
        split(3, 1);
        Zxid overruled = continueAlone();
        cluster.heal(host(1), host(2));
        cluster.link(new PeerId(1), new PeerId(2)).deliverOne(new PeerId(2), PeerMessage.Lane.LOG);
        cluster.crash(host(3));
        host(3).wipe();
        cluster.healAll();
        cluster.restart(host(3));
        cluster.ticks(50);
        restart(1);
        expectMajorityHistory();
        cluster.ticks(50);
        return overruled;
    }

    @Test
    void overruledDataNeverCountsAsTheNewest() {
        overruleAndLoseTheMajority();
        assertThat(cluster.hosts())
                .allSatisfy(host -> assertThat(host.status().note()).contains("newest data is currently on peer 2"));

        host(3).lineage = Lineage.GOES_ON;
        restartWithAcceptLoss(3);

        runUntilServing(2, 3);
        assertThat(host(3).applied()).startsWith(majorityHistory.get(0), majorityHistory.get(1));
    }

    @Test
    void overruledDataIsPreferredToNone() {
        overruleAndLoseTheMajority();
        cluster.crash(host(2));
        cluster.canonical().clear();
        cluster.canonical().addAll(host(1).applied());

        restartWithAcceptLoss(3);

        runUntilServing(1);
    }

    @Test
    void fencingTokensGrowAlthoughTheSurvivorHasMissedManyRestartsOfTheLeader() {
        split(3, 1);
        for (int missed = 0; missed < 20; missed++) {
            restart(2);
            restart(3);
            runUntilServing(2, 3);
        }
        Zxid lost = cluster.commit("lost");
        cluster.crash(host(2));
        cluster.crash(host(3));

        assertThat(continueAlone()).isGreaterThan(lost);
    }

    @Test
    void fencingTokensGrowBeyondThoseOfAConnectedPeerThatWasOverruled() {
        Zxid overruled = overruleAndLoseTheMajority();
        restartWithAcceptLoss(2);
        runUntilServing(2);

        assertThat(host(2).propose("next").epoch()).isGreaterThanOrEqualTo(overruled.epoch() + 1_000);
    }

    @Test
    void recoveredPeerLeadsAboveItsConfigurationAfterACrashBetweenItsTwoRecords() {
        split(3, 1);
        BroadcastDisk before = host(1).copyOfDisk();
        Zxid lost = cluster.commit("lost");
        continueAlone();
        before.keepMembershipFileOf(host(1).disk());
        before.forgetSyncedBallot();
        cluster.crash(host(1));
        host(1).restore(before);
        cluster.canonical().subList(1, cluster.canonical().size()).clear();

        cluster.restart(host(1));

        runUntilServing(1);
        assertThat(host(1).status().epoch()).isGreaterThan(voters(1).leadership());
        assertThat(host(1).propose("next")).isGreaterThan(lost);
    }
}
