package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.znode.CreateMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests that each simulated fault affects an application as the real fault would. */
@Tag("slow")
class SimulatedEnsembleTest {
    private static final Simulation THREE = Simulation.peers(3).seeds(Integer.getInteger("simulated.seeds", 5));
    private static final Counter VISITS = Counter.of("/visits");

    @Test
    void writeInFlightDuringLeaderFailureIsAppliedOnce() {
        THREE.run(ensemble -> {
            CompletableFuture<Long> last =
                    VISITS.add(ensemble.client(), 1).repeat(99).last().toFuture();
            ensemble.runFor(ofMillis(ensemble.random().nextInt(50)));
            PeerId killed = ensemble.killLeader();

            assertThat(ensemble.await(Mono.fromFuture(last))).isEqualTo(100);
            assertThat(ensemble.leader()).isNotEqualTo(killed);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void aLargeValueSurvivesTheDeathOfAllPeers(int peers) {
        Simulation.peers(peers).seeds(3).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            byte[] value = createLarge(ensemble, client);
            ensemble.runFor(ofSeconds(2 * (ensemble.seed() - 1))); // before or after the checkpoint, by seed
            ensemble.peers().forEach(ensemble::kill);
            assertThatThrownBy(() -> ensemble.await(client.raw().get("/large")))
                    .isInstanceOf(NotReachableException.class);
            ensemble.restartKilled();

            assertThat(ensemble.await(ensemble.client().raw().get("/large")).data())
                    .isEqualTo(value);
        });
    }

    @ParameterizedTest
    @EnumSource
    void farBehindPeerCatchesUpBySnapshot(Algorithm consensus) {
        THREE.consensus(consensus).seeds(2).run(ensemble -> {
            PeerId behind = ensemble.killLeader();
            FluxkeeperClient client = ensemble.client();
            byte[] value = createLarge(ensemble, client);
            ensemble.await(Flux.range(0, 1_500)
                    .flatMap(n -> client.raw().create("/n" + n, null))
                    .then());
            ensemble.runFor(ofSeconds(15)); // this many rows are checkpointed after ten seconds

            for (int start = 0; start < 2; start++) {
                ensemble.restart(behind);
                String address = ensemble.addresses().split(",")[behind.value() - 1];
                FluxkeeperClient there = ensemble.await(
                        FluxkeeperClient.builder().addresses(address).connect());
                assertThat(ensemble.await(there.raw().get("/large")).data()).isEqualTo(value);
                ensemble.kill(behind);
            }
            assertThat(ensemble.history()).anyMatch(line -> line.endsWith(behind + " has installed a snapshot"));
        });
    }

    private static byte[] createLarge(SimulatedEnsemble ensemble, FluxkeeperClient client) {
        byte[] value = new byte[300_000];
        ensemble.random().nextBytes(value);
        ensemble.await(client.raw().create("/large", value));
        return value;
    }

    @Test
    void aLeaderThatFallsSilentIsReplaced() {
        THREE.run(ensemble -> {
            List<Consumer<PeerId>> silences = List.of(
                    ensemble::cutOff,
                    leader -> ensemble.pause(leader, ofSeconds(10)),
                    leader -> ensemble.peers().stream()
                            .filter(peer -> !peer.equals(leader))
                            .forEach(peer -> ensemble.cutLink(leader, peer)));
            for (Consumer<PeerId> silence : silences) {
                PeerId silent = ensemble.leader();
                silence.accept(silent);
                ensemble.runFor(ofSeconds(10));
                assertThat(ensemble.leader()).isNotEqualTo(silent);
                ensemble.heal();
                ensemble.runFor(ofSeconds(5));
            }
        });
    }

    @Test
    void aSessionSurvivesBrokenConnectionsButNotItsExpiry() {
        THREE.run(ensemble -> {
            List<SessionState> states = new ArrayList<>();
            SimulatedProcess process = ensemble.start(
                    "a",
                    options -> options.sessionTimeout(ofSeconds(30)),
                    client -> client.sessionStates().doOnNext(states::add));
            ensemble.await(process.client().raw().create("/mine", null, CreateMode.EPHEMERAL));
            process.breakConnections();
            ensemble.runUntil(() -> states.contains(new SessionState.ReAttached()));
            assertThat(ensemble.await(process.client().raw().get("/mine"))).isNotNull();

            ensemble.killLeader();
            process.expireSession();
            assertThatThrownBy(() -> ensemble.await(process.client().raw().get("/mine")))
                    .isInstanceOf(NoNodeException.class);
        });
    }

    @Test
    void aProcessCatchesUpAfterAnHourOfSilence() {
        THREE.seeds(1).run(ensemble -> {
            List<Long> seen = new ArrayList<>();
            FluxkeeperClient writer = ensemble.client();
            SimulatedProcess reader =
                    ensemble.start("reader", client -> VISITS.values(client).doOnNext(seen::add));
            ensemble.await(VISITS.add(writer, 1));
            ensemble.runUntil(() -> seen.contains(1L));
            reader.cutOff();
            ensemble.await(VISITS.add(writer, 1));
            Instant before = ensemble.clock().instant();
            ensemble.runFor(ofHours(1));

            assertThat(ensemble.clock().instant()).isEqualTo(before.plus(ofHours(1)));
            assertThat(seen).endsWith(1L);
            reader.reconnect();
            ensemble.runUntil(() -> seen.contains(2L));
        });
    }

    @Test
    void timersPauseAndDieWithTheirProcess() {
        THREE.seeds(1).run(ensemble -> {
            List<Long> ticks = new ArrayList<>();
            SimulatedProcess process = ensemble.start(
                    "a",
                    client -> Flux.interval(ofSeconds(1))
                            .publishOn(Schedulers.boundedElastic())
                            .doOnNext(ticks::add)
                            .doFinally(end -> ticks.add(-1L)));
            ensemble.runUntil(() -> !ticks.isEmpty());
            process.pause(ofMillis(2_500));
            ensemble.runFor(ofMillis(2_499));
            assertThat(ticks).containsExactly(0L);
            ensemble.runFor(ofMillis(1));
            assertThat(ticks).containsExactly(0L, 1L, 2L);

            process.kill();
            ensemble.runFor(ofSeconds(5));
            process.restart();
            ensemble.runUntil(() -> ticks.size() > 3);
            assertThat(ticks).containsExactly(0L, 1L, 2L, 0L);
        });
    }

    /** Writes are in flight about 1% of the time, so 80 untargeted faults would hit only about one. */
    @Test
    void injectedFaultsTargetInFlightRequests() {
        THREE.seeds(1).run(ensemble -> {
            List<Throwable> unknown = new ArrayList<>();
            ensemble.start(
                    "a",
                    given -> FluxkeeperClient.builder()
                            .addresses(ensemble.addresses())
                            .withoutSession()
                            .connect()
                            .delayUntil(own -> given.close())
                            .flatMapMany(own -> own.raw()
                                    .create("/n", null, CreateMode.PERSISTENT_SEQUENTIAL)
                                    .doOnError(unknown::add)
                                    .onErrorComplete(OutcomeUnknownException.class)
                                    .delaySubscription(ofSeconds(1))
                                    .repeat()));
            ensemble.troubleFor(ofSeconds(120), Fault.BREAK_CONNECTIONS);
            assertThat(unknown).hasSizeGreaterThan(8);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "KILL_PEER, peer . is killed",
        "PAUSE_PEER, peer . pauses",
        "CUT_OFF_PEER, peer . is cut off",
        "CUT_LINK, the link between",
        "KILL_PROCESS, a is killed",
        "PAUSE_PROCESS, a pauses",
        "CUT_OFF_PROCESS, a is cut off",
        "BREAK_CONNECTIONS, the connections of a break"
    })
    void eachFaultIsInjectedAndThenHealed(Fault fault, String told) {
        THREE.seeds(2).run(ensemble -> {
            SimulatedProcess process = ensemble.start("a", client -> Mono.empty());
            ensemble.troubleFor(ofSeconds(10), fault);
            ensemble.runFor(ofSeconds(10));

            assertThat(String.join("\n", ensemble.history())).containsPattern(told);
            assertThat(ensemble.await(process.client()
                            .admin()
                            .statusOfAllPeers(ofSeconds(1))
                            .collectList()))
                    .hasSize(3)
                    .allMatch(peer -> peer.status() != null && peer.status().serving());
        });
    }
}
