package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Clients are given one host name, which has an address for each peer. */
class SharedNameTest {
    private static final Simulation THREE = Simulation.peers(3).seeds(Integer.getInteger("simulated.seeds", 2));
    private static final PeerId FIRST = new PeerId(1);

    /** The peers' failure detection, an election, {@code replica.readWait}, and a new connection. */
    private static final Duration MOVE_MAX = ofSeconds(12);

    /** Peer N is at 10.0.0.N and at fd00::N. */
    private static Routing named(SimulatedEnsemble ensemble, String... ips) {
        Routing routing = new Routing(ensemble);
        for (PeerId peer : ensemble.peers()) {
            routing.route("10.0.0." + peer + ":7400", ensemble.hosts(), peer);
            routing.route("[fd00::" + peer + "]:7400", ensemble.hosts(), peer);
        }
        routing.name("peers", ips);
        return routing;
    }

    private static FluxkeeperClientBuilder builder() {
        return FluxkeeperClient.builder().singleSession().addresses("peers:7400");
    }

    private static void isolateFirst(SimulatedEnsemble ensemble) {
        ensemble.cutLink(FIRST, new PeerId(2));
        ensemble.cutLink(FIRST, new PeerId(3));
    }

    private static int peerOf(SimulatedEnsemble ensemble, FluxkeeperClient client) {
        return ensemble.await(client.admin().status()).peer().value();
    }

    private static List<String> listing(SimulatedEnsemble ensemble, Duration bound) {
        return ensemble.await(
                builder()
                        .statusOfAllPeers()
                        .map(peer -> peer.address() + " "
                                + (peer.status() == null ? "-" : peer.status().peer()))
                        .collectList(),
                bound);
    }

    @Test
    void clientsLeaveAndAvoidAPeerThatIsCutOff() {
        THREE.run(ensemble -> {
            Routing routing = named(ensemble, "10.0.0.1");
            List<String> seen = new ArrayList<>();
            ensemble.await(builder().withoutSession().connect())
                    .watch(WatchSpec.znode("/a").includingData())
                    .ofType(TreeEvent.Changed.class)
                    .subscribe(event -> seen.add(event.text()));
            FluxkeeperClient writer = ensemble.await(builder().connect());
            ensemble.runFor(ofMillis(100));
            routing.name("peers", "10.0.0.1", "10.0.0.2", "10.0.0.3");

            isolateFirst(ensemble);

            ensemble.await(writer.at("/a").put("new"), MOVE_MAX);
            ensemble.runUntil(() -> seen.contains("new"), MOVE_MAX);
            for (int command = 0; command < 6; command++) {
                Mono<String> read = builder()
                        .withoutSession()
                        .connect()
                        .flatMap(client -> client.at("/a")
                                .freshness(Freshness.linearizable())
                                .text());
                assertThat(ensemble.await(read, MOVE_MAX)).isEqualTo("new");
            }
        });
    }

    @Test
    void twoPeersMayHaveAddressesOfDifferentFamilies() {
        THREE.run(ensemble -> {
            named(ensemble, "10.0.0.1", "fd00::2");
            FluxkeeperClient client = ensemble.await(builder().connect());
            assertThat(peerOf(ensemble, client)).isEqualTo(1);

            isolateFirst(ensemble);

            ensemble.await(client.at("/a").put("new"), MOVE_MAX.multipliedBy(2));
        });
    }

    @Test
    void clientsSpreadAndReturnToAPeerThatRestartsWithAnotherAddress() {
        THREE.run(ensemble -> {
            Routing routing = named(ensemble, "10.0.0.1", "10.0.0.2", "10.0.0.3");
            List<FluxkeeperClient> clients = Stream.generate(
                            () -> ensemble.await(builder().withoutSession().connect()))
                    .limit(20)
                    .toList();
            List<Integer> before =
                    clients.stream().map(client -> peerOf(ensemble, client)).toList();
            assertThat(before).contains(1, 2, 3);

            routing.name("peers", "10.0.0.2", "10.0.0.3");
            ensemble.kill(FIRST);
            ensemble.runFor(ofSeconds(5));
            ensemble.restart(FIRST);
            routing.route("10.0.0.9:7400", ensemble.hosts(), FIRST);
            routing.name("peers", "10.0.0.3", "10.0.0.9", "10.0.0.2");
            ensemble.runFor(ofMinutes(1));

            assertThat(clients.stream().map(client -> peerOf(ensemble, client))).containsExactlyElementsOf(before);
        });
    }

    @Test
    void aNameThatNeverResolvesDelaysTheOthersOnlyBriefly() {
        THREE.run(ensemble -> {
            named(ensemble, "10.0.0.1", "10.0.0.2").neverResolve("lost");

            ensemble.await(builder().addresses("lost:7400").connect(), ofSeconds(1));
        });
    }

    @Test
    void aPeerWithTwoAddressesOfOneFamilyIsListedOnce() {
        THREE.run(ensemble -> {
            Routing routing = named(ensemble, "10.0.0.1", "10.0.1.1");
            routing.route("10.0.1.1:7400", ensemble.hosts(), FIRST);
            List<String> leftOut = new ArrayList<>();
            assertThat(listing(ensemble, ofMillis(500))).containsExactly("peers:7400 1");
            assertThat(askedByCommands(ensemble, leftOut)).containsExactly("peers:7400");

            routing.name("peers", "10.0.0.1", "10.0.1.1", "10.0.0.2");
            assertThat(listing(ensemble, ofMillis(500))).containsExactly("10.0.0.1:7400 1", "10.0.0.2:7400 2");
            assertThat(askedByCommands(ensemble, leftOut)).containsExactly("10.0.0.1:7400", "10.0.0.2:7400");
            assertThat(leftOut).isEmpty();
        });
    }

    @Test
    void commandsLeaveOutASilentAddressOnlyIfAnotherAnswers() {
        THREE.run(ensemble -> {
            Routing routing = named(ensemble, "10.0.0.0", "10.0.0.1");
            List<String> leftOut = new ArrayList<>();
            assertThat(askedByCommands(ensemble, leftOut)).containsExactly("10.0.0.1:7400");

            routing.name("peers", "10.0.0.8", "10.0.0.9");
            assertThat(askedByCommands(ensemble, leftOut)).containsExactly("10.0.0.8:7400", "10.0.0.9:7400");
            assertThat(leftOut).containsExactly("10.0.0.0:7400");
        });
    }

    private static List<String> askedByCommands(SimulatedEnsemble ensemble, List<String> leftOut) {
        return ensemble.await(builder()
                .peers(ofSeconds(10), silent -> leftOut.add(silent.address()))
                .map(Object::toString)
                .collectList());
    }

    @Test
    void eachPeerIsListedOnce() {
        THREE.run(ensemble -> {
            Routing routing = named(ensemble, "10.0.0.3", "10.0.0.1", "10.0.0.2");
            List<String> all = List.of("10.0.0.1:7400 1", "10.0.0.2:7400 2", "10.0.0.3:7400 3");
            Duration withoutTimeout = ofMillis(500);
            assertThat(listing(ensemble, withoutTimeout)).isEqualTo(all);

            routing.name("peers", "10.0.0.1", "fd00::1");
            assertThat(listing(ensemble, withoutTimeout)).containsExactly("peers:7400 1");

            routing.name("peers", "10.0.0.1", "fd00::3", "10.0.0.2", "fd00::2", "10.0.0.3", "fd00::1");
            assertThat(listing(ensemble, withoutTimeout)).isEqualTo(all);

            routing.name("peers", "fd00::a", "10.0.0.1", "fd00::b", "10.0.0.2", "10.0.0.3");
            assertThat(listing(ensemble, withoutTimeout)).isEqualTo(all);

            routing.name("peers", "10.0.0.1", "fd00::3", "10.0.0.2");
            assertThat(listing(ensemble, withoutTimeout))
                    .containsExactly("10.0.0.1:7400 1", "10.0.0.2:7400 2", "[fd00::3]:7400 3");

            ensemble.cutOff(FIRST);
            assertThat(listing(ensemble, ofSeconds(4)))
                    .containsExactly("10.0.0.1:7400 -", "10.0.0.2:7400 2", "[fd00::3]:7400 3");
            assertThat(ensemble.await(builder().statusOfAllPeers(ofSeconds(60)).count(), ofSeconds(4)))
                    .as("a listing with a long timeout")
                    .isEqualTo(3);
        });
    }
}
