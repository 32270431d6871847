package io.fluxkeeper.core.consensus.rounds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The voters change while the leader l is paused. At first, f and g are the other voters, and m and n are observers. */
class DeposedLeaderTest {
    private static final String NAMES = "lfgmn";
    private static final long READ = 7;

    private BroadcastCluster cluster;
    private List<BroadcastHost> peers;

    static Stream<Arguments> changes() {
        return Stream.of(Algorithm.values())
                .flatMap(algorithm ->
                        Stream.of("lfgmn", "fmn", "m", "lfm").map(voters -> Arguments.of(algorithm, voters)));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void oldAcknowledgementsCommitNothingAmongASuccessorsVoters(Algorithm algorithm, String voters) {
        start(algorithm);
        cutOffFromTheVoters();
        peer('l').propose("x");

        replaceTheLeaderAndChangeTo(voters);
        resumeTheLeader();

        assertThat(payloads(peer('l'))).doesNotContain("x");
        assertAllHaveOnlyTheSuccessorsWrite();
    }

    @ParameterizedTest
    @MethodSource("changes")
    void oldAnswersToPingsConfirmNoReadAmongASuccessorsVoters(Algorithm algorithm, String voters) {
        start(algorithm);
        cutOffFromTheVoters();
        peer('l').requestReadIndex(READ);

        replaceTheLeaderAndChangeTo(voters);
        resumeTheLeader();

        assertThat(peer('l').traced(Effect.ReadIndexReady.class)).isEmpty();
        assertThat(peer('l').traced(Effect.ReadIndexLost.class)).contains(new Effect.ReadIndexLost(READ));
        assertAllHaveOnlyTheSuccessorsWrite();
    }

    /** The configuration has the deposed leader's own epoch, so comparing epochs would not show that it is deposed. */
    @ParameterizedTest
    @MethodSource("changes")
    void aSuccessorCommitsTheDeposedLeadersOwnProposal(Algorithm algorithm, String voters) {
        start(algorithm);
        peers.forEach(host -> ObservedEnsemble.storeMemberList(cluster, host, ids(voters)));
        cluster.settle();
        cluster.silent = (from, to) -> from.equals(peer('l').id()) && ids("fg").contains(to);
        cluster.tick();
        VoterSet proposal = peer('l').broadcast().members().proposed().get(0);
        cutOffFromTheVoters();
        peer('l').propose("x");

        replaceTheLeaderAndChangeTo(voters);
        assertThat(peer('f').broadcast().members().committed()).isEqualTo(proposal);
        resumeTheLeader();

        assertThat(payloads(peer('l'))).doesNotContain("x");
        assertAllHaveOnlyTheSuccessorsWrite();
    }

    /** The observers reach only the leader and each other, so they take no part in the next election. */
    private void start(Algorithm algorithm) {
        cluster = ObservedEnsemble.serving(algorithm, NAMES.length(), 3, 1);
        peers = ObservedEnsemble.byRole(cluster);
        cluster.isolate(peer('m'), ids("fg")::contains);
        cluster.isolate(peer('n'), ids("fg")::contains);
    }

    private void cutOffFromTheVoters() {
        cluster.isolate(peer('l'), ids("fg")::contains);
        peer('l').clockHeld = true;
    }

    /** The old leader gets the observers' answers, and then hears nothing. */
    private void replaceTheLeaderAndChangeTo(String voters) {
        cluster.settle();
        cluster.silent = (from, to) -> to.equals(peer('l').id());
        cluster.runUntil(
                "f and g serve", () -> peer('f').isServing() && peer('g').isServing());
        List<BroadcastHost> others = peers.subList(1, peers.size());
        others.forEach(host -> others.forEach(other -> cluster.heal(host, other)));
        cluster.commit("y");
        others.forEach(host -> ObservedEnsemble.storeMemberList(cluster, host, ids(voters)));
        cluster.runUntil(
                "the voters have changed",
                () -> others.stream().allMatch(host -> ObservedEnsemble.hasCommitted(host, ids(voters))));
    }

    /** The old leader gets f's configuration, and sends a ping, before any other message reaches it. */
    private void resumeTheLeader() {
        cluster.heal(peer('l'), peer('f'));
        BroadcastCluster.Link link = cluster.link(peer('l').id(), peer('f').id());
        assertThat(link.deliverOne(peer('f').id(), PeerMessage.Lane.LOG)).isTrue();
        peer('l').clockHeld = false;
        peer('l').requestReadIndex(READ + 1);
        cluster.ticks(2);
        cluster.silent = (from, to) -> false;
        cluster.healAll();
    }

    private void assertAllHaveOnlyTheSuccessorsWrite() {
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());
        assertThat(peers).allSatisfy(host -> assertThat(payloads(host)).containsExactly("y"));
    }

    private static List<String> payloads(BroadcastHost host) {
        return host.applied().stream()
                .map(entry -> new String(entry.payload(), UTF_8))
                .filter(payload -> !payload.isEmpty())
                .toList();
    }

    private BroadcastHost peer(char name) {
        return peers.get(NAMES.indexOf(name));
    }

    private TreeSet<PeerId> ids(String names) {
        return new TreeSet<>(
                names.chars().mapToObj(name -> peer((char) name).id()).toList());
    }
}
