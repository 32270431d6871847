package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;

/** One membership change replaces all the peers that the clients were configured with. */
class MovedEnsembleTest {

    private static final Simulation THREE = Simulation.peers(3).seeds(Integer.getInteger("simulated.seeds", 2));
    private static final Duration MOVE_MAX = ofSeconds(5);

    @ParameterizedTest
    @EnumSource
    void connectedClientsFollowAlthoughTheOldPeersStopAtOnce(Algorithm consensus) {
        THREE.consensus(consensus).run(ensemble -> {
            List<PeerId> old = ensemble.peers();
            List<Clients> clients = old.stream()
                    .map(peer -> Clients.connect(ensemble, Operator.addressOf(ensemble, peer)))
                    .toList();

            Operator.moveTo(ensemble, Operator.startPeers(ensemble, 3), List.of());
            ensemble.runFor(ofMillis(200));
            old.forEach(ensemble::kill);

            clients.forEach(each -> each.requireService(ensemble));
        });
    }

    @Test
    void clientsThatConnectToARemovedPeerFollowTwoMoves() {
        THREE.run(ensemble -> {
            String old = ensemble.addresses();
            Operator.moveTo(ensemble, Operator.startPeers(ensemble, 3), List.of());
            Operator.moveTo(ensemble, Operator.startPeers(ensemble, 3), List.of());
            ensemble.runFor(ofSeconds(10));

            Clients.connect(ensemble, old).requireService(ensemble);
        });
    }

    @Test
    void clientsKeepThePresentMembersWhileAChangeWaitsForTheNextOnes() {
        THREE.run(ensemble -> {
            List<PeerId> old = ensemble.peers();
            FluxkeeperClient client = ensemble.client();
            Operator.moveTo(ensemble, Operator.startPeers(ensemble, 3), List.of());
            List<PeerId> absent = Operator.startPeers(ensemble, 3);
            absent.forEach(ensemble::kill);
            ensemble.await(client.admin().members().replace(Operator.members(absent, List.of())));
            old.forEach(ensemble::kill);
            ensemble.runFor(ofSeconds(15));

            ensemble.kill(ensemble.await(client.admin().status()).peer());

            ensemble.await(client.at("/").get(), MOVE_MAX);
        });
    }

    @Test
    void aClientThatUsesOnlyItsGivenAddressesReportsTheNewOnes() {
        THREE.run(ensemble -> {
            FluxkeeperClient client = ensemble.await(FluxkeeperClient.builder()
                    .singleSession()
                    .addresses(ensemble.addresses())
                    .givenAddressesOnly()
                    .requestTimeout(MOVE_MAX)
                    .connect());

            Operator.moveTo(ensemble, Operator.startPeers(ensemble, 3), List.of());

            assertThatThrownBy(() -> ensemble.await(client.at("/").get()))
                    .hasStackTraceContaining("the members are at 127.0.0.1:4,127.0.0.1:5,127.0.0.1:6");
        });
    }

    /** A client with a session, and two without: one that is idle, and one that only watches. */
    private record Clients(FluxkeeperClient inSession, FluxkeeperClient idle, List<TreeEvent> watched) {

        static Clients connect(SimulatedEnsemble ensemble, String addresses) {
            Supplier<FluxkeeperClientBuilder> builder =
                    () -> FluxkeeperClient.builder().singleSession().addresses(addresses);
            List<TreeEvent> watched = new ArrayList<>();
            builder.get()
                    .withoutSession()
                    .start()
                    .observe(ObserveSpec.subtree("/a").includingData())
                    .subscribe(watched::add);
            ensemble.runUntil(() -> !watched.isEmpty(), MOVE_MAX);
            return new Clients(
                    ensemble.await(builder.get().connect(), MOVE_MAX),
                    ensemble.await(builder.get().withoutSession().connect(), MOVE_MAX),
                    watched);
        }

        void requireService(SimulatedEnsemble ensemble) {
            Zxid written =
                    ensemble.await(inSession.at("/a").put("moved"), MOVE_MAX).mzxid();
            ensemble.await(idle.at("/a").freshness(Freshness.linearizable()).get(), MOVE_MAX);
            ensemble.runUntil(
                    () -> watched.stream().anyMatch(event -> event.zxid().equals(written)), MOVE_MAX);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLaggingObserverLearnsOfItsRemovalAndRedirectsItsClients(Algorithm consensus) {
        THREE.consensus(consensus).run(ensemble -> {
            List<PeerId> voters = ensemble.peers();
            PeerId observer = Operator.startPeers(ensemble, 1).get(0);
            Operator.moveTo(ensemble, voters, List.of(observer));
            FluxkeeperClient voter = ensemble.await(FluxkeeperClient.builder()
                    .singleSession()
                    .addresses(Operator.addressOf(ensemble, ensemble.leader()))
                    .connect());

            ensemble.world().network().trickle(Peers.machine(ensemble.leader()), Peers.machine(observer), ofMillis(10));
            ensemble.await(Flux.range(0, 50)
                    .concatMap(each -> voter.at("/busy").put(""))
                    .then(voter.admin().members().replace(Operator.members(voters, List.of()))));
            ensemble.runUntil(() -> !ensemble.hosts().host(observer).serves(), MOVE_MAX);

            Clients.connect(ensemble, Operator.addressOf(ensemble, observer)).requireService(ensemble);
        });
    }
}
