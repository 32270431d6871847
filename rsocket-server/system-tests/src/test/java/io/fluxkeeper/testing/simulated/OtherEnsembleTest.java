package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.session.EnsemblePin;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Algorithm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An address of a running client comes to lead to another ensemble. */
class OtherEnsembleTest {
    private static final Simulation THREE = Simulation.peers(3).seeds(Integer.getInteger("simulated.seeds", 2));
    private static final PeerId FIRST = new PeerId(1);
    private static final Duration SESSION_TIMEOUT = ofSeconds(10);

    /** Two ensembles, whose znode {@code /which} says "own" or "other". */
    private static final class Site {
        final SimulatedEnsemble ensemble;
        final Peers other;
        final Routing routing;
        final List<String> warnings = new ArrayList<>();

        Site(SimulatedEnsemble ensemble) {
            this.ensemble = ensemble;
            this.other = new Peers(ensemble.world(), 1, Algorithm.ZAB, SemanticsVersion.known());
            this.routing = new Routing(ensemble);
            routing.route("10.0.0.1:7400", other, FIRST);
            FluxkeeperClient stranger = ensemble.await(
                    FluxkeeperClient.builder().addresses("10.0.0.1:7400").connect());
            ensemble.await(stranger.at("/which").put("other"));
            ensemble.await(ensemble.client().at("/which").put("own"));
        }

        FluxkeeperClientBuilder builder(String addresses) {
            return FluxkeeperClient.builder()
                    .addresses(addresses)
                    .sessionTimeout(SESSION_TIMEOUT)
                    .pin(new EnsemblePin(warnings::add));
        }

        /** Connects a client that is given all addresses, and is at the first peer. */
        FluxkeeperClient atFirstPeer(UnaryOperator<FluxkeeperClientBuilder> options) {
            while (true) {
                FluxkeeperClient client = ensemble.await(
                        options.apply(builder(ensemble.addresses())).connect());
                if (ensemble.await(client.admin().status()).peer().equals(FIRST)) {
                    return client;
                }
                ensemble.await(client.close());
            }
        }

        void reuseAddressOf(PeerId peer) {
            routing.route(Operator.addressOf(ensemble, peer), other, FIRST);
            ensemble.kill(peer);
        }

        String read(FluxkeeperClient client, Duration bound) {
            return ensemble.await(client.at("/which").text(), bound);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aHolderThatWasGivenOnlyThatAddressKeepsItsLock(Algorithm consensus) {
        THREE.consensus(consensus).run(ensemble -> {
            Site site = new Site(ensemble);
            FluxkeeperClient holder = ensemble.await(
                    site.builder(Operator.addressOf(ensemble, FIRST)).connect());
            List<SessionEvent> events = new ArrayList<>();
            holder.sessionEvents().subscribe(events::add);
            ensemble.await(DistributedLock.of("/lock").acquire(holder));

            site.reuseAddressOf(FIRST);
            ensemble.runFor(SESSION_TIMEOUT.multipliedBy(2));

            assertThat(events).hasExactlyElementsOfTypes(SessionEvent.Opened.class);
            assertThat(site.read(holder, ofSeconds(1))).isEqualTo("own");
            assertThat(site.warnings).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientWaitsWhileItsEnsembleHasNoQuorum(boolean session) {
        THREE.run(ensemble -> {
            Site site = new Site(ensemble);
            FluxkeeperClient client = site.atFirstPeer(builder -> session ? builder : builder.withoutSession());
            List<String> observed = new ArrayList<>();
            client.observe(ObserveSpec.znode("/which").includingData())
                    .ofType(TreeEvent.OfZnode.class)
                    .subscribe(event -> observed.add(event.text()));
            ensemble.runUntil(() -> !observed.isEmpty());

            ensemble.kill(new PeerId(2));
            site.reuseAddressOf(FIRST);
            ensemble.runFor(SESSION_TIMEOUT.multipliedBy(3));

            assertThat(client.connectionRefusal().orElseThrow()).contains("127.0.0.1:1 leads to ensemble");
            ensemble.restart(new PeerId(2));
            ensemble.await(client.at("/which").put("still own"));
            ensemble.runUntil(() -> observed.size() > 1);
            assertThat(observed).containsExactly("own", "still own");
            assertThat(site.warnings).isEmpty();
        });
    }

    @Test
    void theSessionAfterAnExpiryIsOpenedInTheSameEnsemble() {
        THREE.run(ensemble -> {
            Site site = new Site(ensemble);
            List<String> seen = new ArrayList<>();
            List<SimulatedProcess> processes = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                processes.add(ensemble.start(
                        "client " + i,
                        client -> client.sessionEvents()
                                .ofType(SessionEvent.Opened.class)
                                .concatMap(opened -> client.at("/which").text())
                                .doOnNext(seen::add)));
            }
            ensemble.runUntil(() -> seen.size() == 6);

            processes.forEach(process -> process.pause(ofSeconds(20)));
            site.reuseAddressOf(FIRST);

            ensemble.runUntil(() -> seen.size() == 12);
            assertThat(seen).containsOnly("own");
        });
    }

    @Test
    void aClientDoesNotReturnToItsPreferredAddress() {
        THREE.run(ensemble -> {
            Site site = new Site(ensemble);
            FluxkeeperClient client = site.atFirstPeer(FluxkeeperClientBuilder::withoutSession);
            site.reuseAddressOf(FIRST);
            ensemble.runFor(ofSeconds(5));
            List<SessionState> states = new ArrayList<>();
            client.sessionStates().subscribe(states::add);

            ensemble.runFor(ofMinutes(1));

            assertThat(states).hasExactlyElementsOfTypes(SessionState.ReAttached.class);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientFollowsAtOnceIfAllAddressesLeadThere(boolean session) {
        THREE.run(ensemble -> {
            Site site = new Site(ensemble);
            FluxkeeperClient client = site.atFirstPeer(builder -> session ? builder : builder.withoutSession());

            ensemble.peers().forEach(site::reuseAddressOf);
            ensemble.runFor(ofSeconds(1));

            assertThat(site.read(client, ofSeconds(1))).isEqualTo("other");
            assertThat(site.warnings).singleElement().asString().startsWith("continuing with ensemble");
        });
    }

    @Test
    void aClientGivesSilentPeersASessionTimeout() {
        THREE.run(ensemble -> {
            Site site = new Site(ensemble);
            FluxkeeperClient client = site.atFirstPeer(FluxkeeperClientBuilder::withoutSession);
            ensemble.runFor(SESSION_TIMEOUT);

            site.reuseAddressOf(FIRST);
            ensemble.peers().forEach(ensemble::kill);
            ensemble.runFor(SESSION_TIMEOUT.minusSeconds(1));

            assertThat(site.warnings).isEmpty();
            assertThat(site.read(client, ofSeconds(3))).isEqualTo("other");
            assertThat(site.warnings).hasSize(1);
        });
    }

    /** As after a restore, if one of the old peers was forgotten. */
    @Test
    void aNewClientIsNotBoundByAPeerThatDoesNotServe() {
        THREE.run(ensemble -> {
            Site site = new Site(ensemble);
            site.reuseAddressOf(FIRST);
            site.reuseAddressOf(new PeerId(2));
            ensemble.runFor(ofSeconds(10));

            for (int command = 0; command < 10; command++) {
                FluxkeeperClient client = ensemble.await(
                        site.builder(ensemble.addresses()).withoutSession().connect());
                assertThat(site.read(client, ofSeconds(10))).isEqualTo("other");
            }
            assertThat(site.warnings).isEmpty();
        });
    }
}
