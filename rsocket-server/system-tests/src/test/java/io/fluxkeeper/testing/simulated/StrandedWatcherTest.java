package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.link.KeepAlive;
import io.fluxkeeper.link.LiveConnection;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.util.DefaultPayload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Signal;

/** A watcher's peer is alive and answers keep-alives, but no longer learns of changes. */
class StrandedWatcherTest {

    private static final Simulation THREE = Simulation.peers(3).seeds(Integer.getInteger("simulated.seeds", 2));

    /** The peers' failure detection, {@code replica.readWait}, and a new connection. */
    private static final Duration MOVE_MAX = ofSeconds(7);

    /** So long that no heartbeat makes the client move. */
    private static final Duration LONG_SESSION = ofSeconds(60);

    enum Mishap {
        CUT_OFF,
        OBSERVER_CUT_OFF,
        REMOVED;

        void strike(SimulatedEnsemble ensemble, PeerId peer) {
            List<PeerId> others = othersThan(ensemble, peer);
            if (this != CUT_OFF) {
                Operator.moveTo(ensemble, others, this == REMOVED ? List.of() : List.of(peer));
            }
            others.forEach(other -> ensemble.cutLink(peer, other));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aWatcherWithoutASessionMovesAndMissesNothing(Mishap mishap) {
        THREE.run(ensemble -> watchThrough(
                ensemble, builder(ensemble).withoutSession(), peer -> mishap.strike(ensemble, peer), MOVE_MAX));
    }

    @ParameterizedTest
    @EnumSource
    void aWatcherWithALongSessionMovesAndMissesNothing(Mishap mishap) {
        THREE.consensus(Algorithm.MULTI_PAXOS)
                .run(ensemble -> watchThrough(
                        ensemble,
                        builder(ensemble).sessionTimeout(LONG_SESSION),
                        peer -> mishap.strike(ensemble, peer),
                        MOVE_MAX));
    }

    /** The follower keeps serving, so the client must find out by itself. */
    @Test
    void aWatcherLeavesAFollowerWhoseLinkOnlyTrickles() {
        THREE.run(ensemble -> watchThrough(
                ensemble,
                builder(ensemble).withoutSession(),
                peer -> {
                    Operator.moveTo(ensemble, othersThan(ensemble, peer), List.of(peer));
                    ensemble.runFor(ofSeconds(3));
                    ensemble.world()
                            .network()
                            .trickle(Peers.machine(ensemble.leader()), Peers.machine(peer), ofMillis(600));
                    ensemble.runFor(ofSeconds(10));
                },
                MOVE_MAX));
    }

    private static void watchThrough(
            SimulatedEnsemble ensemble, FluxkeeperClientBuilder builder, Consumer<PeerId> fault, Duration bound) {
        FluxkeeperClient watcher = ensemble.await(builder.connect());
        List<String> seen = new ArrayList<>();
        watcher.watch(WatchSpec.znode("/a").includingData())
                .ofType(TreeEvent.Changed.class)
                .subscribe(event -> seen.add(event.text()));
        PeerId peer = ensemble.await(watcher.admin().status()).peer();
        FluxkeeperClient writer = ensemble.await(FluxkeeperClient.builder()
                .singleSession()
                .addresses(
                        Operator.addressOf(ensemble, othersThan(ensemble, peer).get(0)))
                .connect());

        fault.accept(peer);
        Flux.just("1", "2", "3").concatMap(writer.at("/a")::put).subscribe();

        ensemble.runUntil(() -> seen.size() >= 3, bound);
        assertThat(seen).containsExactly("1", "2", "3");
    }

    @ParameterizedTest
    @EnumSource
    void theStreamOfAPlainRSocketClientFails(Mishap mishap) {
        THREE.run(ensemble -> {
            PeerId peer = ensemble.leader();
            RSocket socket = ensemble.await(RSocketConnector.create()
                    .dataMimeType("application/json")
                    .metadataMimeType("message/x.rsocket.routing.v0")
                    .keepAlive(LiveConnection.OFF, LiveConnection.OFF)
                    .connect(new ClientHost(ensemble.world(), ensemble.hosts())
                            .transport(
                                    Address.parse(Operator.addressOf(ensemble, peer)),
                                    new KeepAlive(ofSeconds(2), ofSeconds(10)),
                                    new LiveConnection.Listener() {})));
            List<Signal<Payload>> signals = new ArrayList<>();
            socket.requestStream(DefaultPayload.create("{\"path\": \"/a\"}", "\5watch"))
                    .materialize()
                    .subscribe(signals::add);
            ensemble.runUntil(() -> !signals.isEmpty());

            mishap.strike(ensemble, peer);

            ensemble.runUntil(() -> signals.get(signals.size() - 1).isOnError(), MOVE_MAX);
            assertThat(signals.get(signals.size() - 1).getThrowable())
                    .hasMessageContaining(mishap == Mishap.REMOVED ? "no longer a member" : "not part of a quorum");
        });
    }

    @ParameterizedTest
    @EnumSource
    void anElectionMovesNoWatcher(Algorithm consensus) {
        THREE.consensus(consensus).run(ensemble -> {
            List<SessionState> states =
                    watchAt(ensemble, othersThan(ensemble, ensemble.leader()).get(0));

            ensemble.pause(ensemble.leader(), ofSeconds(20));
            ensemble.runFor(ofSeconds(30));

            assertThat(states).hasExactlyElementsOfTypes(SessionState.Connected.class);
        });
    }

    @Test
    void aWatcherStaysSuspendedUntilAPeerServes() {
        THREE.run(ensemble -> {
            PeerId peer = ensemble.leader();
            List<SessionState> states = watchAt(ensemble, peer);

            Mishap.CUT_OFF.strike(ensemble, peer);
            ensemble.runFor(ofSeconds(30));
            assertThat(states).hasExactlyElementsOfTypes(SessionState.Connected.class, SessionState.Suspended.class);

            ensemble.heal();
            ensemble.runUntil(() -> states.get(states.size() - 1) instanceof SessionState.ReAttached, MOVE_MAX);
        });
    }

    private static List<SessionState> watchAt(SimulatedEnsemble ensemble, PeerId peer) {
        FluxkeeperClient watcher = ensemble.await(FluxkeeperClient.builder()
                .addresses(Operator.addressOf(ensemble, peer))
                .withoutSession()
                .connect());
        List<SessionState> states = new ArrayList<>();
        watcher.sessionStates().subscribe(states::add);
        ensemble.await(watcher.cache(ObserveSpec.znode("/a")).ready());
        return states;
    }

    private static FluxkeeperClientBuilder builder(SimulatedEnsemble ensemble) {
        return FluxkeeperClient.builder().singleSession().addresses(ensemble.addresses());
    }

    private static List<PeerId> othersThan(SimulatedEnsemble ensemble, PeerId peer) {
        return ensemble.peers().stream().filter(other -> !other.equals(peer)).toList();
    }
}
