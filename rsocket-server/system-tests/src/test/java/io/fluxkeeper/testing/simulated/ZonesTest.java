package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

/** Peers in several zones: the message delays that each operation takes, and the peer that a client chooses. */
@Tag("slow")
class ZonesTest {
    /** Far above the simulated fsyncs and the delays within a zone, so that a time rounds down to a count of delays. */
    private static final Duration DELAY = Duration.ofMillis(100);

    private static final Duration SESSION = Duration.ofSeconds(10);
    private static final int SAMPLES = 5;
    private static final int CLIENTS = 18;

    @ParameterizedTest
    @EnumSource(Algorithm.class)
    void withThreeVotersEveryOperationTakesOneRoundTrip(Algorithm consensus) {
        Simulation.peers(3).consensus(consensus).seeds(3).run(ensemble -> {
            Site site = Site.of(ensemble);
            AtomicInteger events = new AtomicInteger();
            site.other.watch(WatchSpec.znode("/a")).subscribe(event -> events.incrementAndGet());
            ensemble.runFor(Duration.ofSeconds(1));
            AtomicInteger paths = new AtomicInteger();

            assertThat(site.delays(() -> site.leader.at("/a").set("x"))).isEqualTo(2);
            assertThat(site.delays(() -> site.follower.at("/a").set("x"))).isEqualTo(2);
            assertThat(site.delays(site::readLinearizable)).isEqualTo(2);
            assertThat(site.delays(() -> site.lock("/lock"))).isEqualTo(4);
            assertThat(site.delays(() -> site.lock("/locks/" + paths.incrementAndGet())))
                    .isEqualTo(4);
            assertThat(site.delaysOf(() -> {
                        int before = events.get();
                        site.follower.at("/a").set("y").subscribe();
                        ensemble.runUntil(() -> events.get() > before);
                    }))
                    .isEqualTo(2);
        });
    }

    @ParameterizedTest
    @EnumSource(Algorithm.class)
    void withFiveVotersAFollowerWaitsForTheLeadersQuorum(Algorithm consensus) {
        Simulation.peers(5).consensus(consensus).seeds(1).run(ensemble -> {
            Site site = Site.of(ensemble);

            assertThat(site.delays(() -> site.follower.at("/a").set("x"))).isEqualTo(4);
            assertThat(site.delays(site::readLinearizable)).isEqualTo(4);
        });
    }

    @Test
    void clientsUseTheirOwnZoneAndReturnToItAfterAnOutage() {
        Simulation.peers(3).seeds(1).run(ensemble -> {
            List<FluxkeeperClient> clients = startClients(ensemble, peer -> peer, client -> client % 3 + 1);
            List<Integer> own = IntStream.range(0, CLIENTS)
                    .mapToObj(client -> client % 3 + 1)
                    .toList();
            ensemble.runFor(Duration.ofSeconds(15));
            assertThat(peersOf(ensemble, clients)).isEqualTo(own);

            ensemble.kill(new PeerId(1));
            ensemble.runFor(Duration.ofSeconds(5));
            assertThat(peersOf(ensemble, clients)).doesNotContain(1);

            ensemble.restartKilled();
            ensemble.runFor(Duration.ofSeconds(65));
            assertThat(peersOf(ensemble, clients)).isEqualTo(own);
        });
    }

    @Test
    void clientsFindTheirZonesPeerIfItWasDownWhenTheyStarted() {
        Simulation.peers(3).seeds(1).run(ensemble -> {
            ensemble.kill(new PeerId(1));
            List<FluxkeeperClient> clients = startClients(ensemble, peer -> peer, client -> 1);
            ensemble.runFor(Duration.ofSeconds(10));

            ensemble.restartKilled();
            ensemble.runFor(Duration.ofSeconds(45));

            assertThat(peersOf(ensemble, clients)).containsOnly(1);
        });
    }

    @Test
    void clientsSpreadOverEquallyNearPeers() {
        Simulation.peers(3).seeds(1).run(ensemble -> {
            List<FluxkeeperClient> clients = startClients(ensemble, peer -> peer == 3 ? 2 : 1, client -> 1);

            ensemble.runFor(Duration.ofSeconds(15));

            assertThat(peersOf(ensemble, clients)).containsOnly(1, 2);
        });
    }

    private static List<FluxkeeperClient> startClients(
            SimulatedEnsemble ensemble, IntUnaryOperator zoneOfPeer, IntUnaryOperator zoneOfClient) {
        Map<String, Integer> zones = new HashMap<>();
        ensemble.peers().forEach(peer -> zones.put(Peers.machine(peer), zoneOfPeer.applyAsInt(peer.value())));
        IntStream.range(0, CLIENTS).forEach(client -> zones.put("client " + client, zoneOfClient.applyAsInt(client)));
        ensemble.separate(zones, DELAY);
        List<SimulatedProcess> processes = IntStream.range(0, CLIENTS)
                .mapToObj(client -> ensemble.start(
                        "client " + client, options -> options.sessionTimeout(SESSION), connected -> Mono.never()))
                .toList();
        return processes.stream().map(SimulatedProcess::client).toList();
    }

    private static List<Integer> peersOf(SimulatedEnsemble ensemble, List<FluxkeeperClient> clients) {
        return clients.stream()
                .map(client -> ensemble.await(client.admin().status()).peer().value())
                .toList();
    }

    /** One zone for each peer, with a client beside the leader and beside two of the followers. */
    private record Site(
            SimulatedEnsemble ensemble, FluxkeeperClient leader, FluxkeeperClient follower, FluxkeeperClient other) {
        static Site of(SimulatedEnsemble ensemble) {
            PeerId leader = ensemble.leader();
            List<PeerId> followers = ensemble.peers().stream()
                    .filter(peer -> !peer.equals(leader))
                    .toList();
            Site site = new Site(
                    ensemble,
                    clientOf(ensemble, leader),
                    clientOf(ensemble, followers.get(0)),
                    clientOf(ensemble, followers.get(1)));
            ensemble.await(site.leader.at("/a").put("x"));
            Map<String, Integer> zones = new HashMap<>();
            for (PeerId peer : ensemble.peers()) {
                zones.put(Peers.machine(peer), peer.value());
                zones.put("beside " + peer, peer.value());
            }
            ensemble.separate(zones, DELAY);
            return site;
        }

        private static FluxkeeperClient clientOf(SimulatedEnsemble ensemble, PeerId peer) {
            String address = ensemble.addresses().split(",", -1)[peer.value() - 1];
            CompletableFuture<FluxkeeperClient> client = new CompletableFuture<>();
            ensemble.start(
                    "beside " + peer,
                    anywhere -> FluxkeeperClient.builder()
                            .singleSession()
                            .addresses(address)
                            .connect()
                            .doOnNext(client::complete));
            ensemble.runUntil(client::isDone);
            return client.join();
        }

        Mono<?> readLinearizable() {
            return follower.at("/a").freshness(Freshness.linearizable()).get();
        }

        /** The lock's result does not wait for the release, so a read of the client's own writes follows it. */
        Mono<?> lock(String path) {
            return DistributedLock.of(path)
                    .using(follower, fence -> Mono.empty())
                    .then(follower.at(path).exists());
        }

        long delays(Supplier<Mono<?>> operation) {
            return delaysOf(() -> ensemble.await(operation.get()));
        }

        /** The median number of whole delays that the step takes. */
        long delaysOf(Runnable step) {
            return Stream.generate(() -> {
                        ensemble.runFor(Duration.ofSeconds(1));
                        Instant began = ensemble.clock().instant();
                        step.run();
                        return Duration.between(began, ensemble.clock().instant())
                                .dividedBy(DELAY);
                    })
                    .limit(SAMPLES)
                    .sorted()
                    .toList()
                    .get(SAMPLES / 2);
        }
    }
}
