package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.core.PeerId;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

/** A new client sees every write that was acknowledged before it connected, also at a follower that was just cut off. */
class NewClientTest {
    private static final Simulation THREE = Simulation.peers(3).seed(1);
    private static final long TIMEOUT_MAX = 59_000;

    interface FirstCall extends Function<FluxkeeperClient, Mono<Boolean>> {}

    static Stream<Named<FirstCall>> firstCalls() {
        return Stream.of(
                Named.of("get", client -> client.at("/a/new").exists()),
                Named.of(
                        "allowStale",
                        client -> client.at("/a/new")
                                .freshness(Freshness.allowStale(_ -> {}))
                                .exists()),
                Named.of("childNames", client -> client.at("/a").childNames().hasElements()),
                Named.of("children", client -> client.at("/a").children().hasElements()),
                Named.of(
                        "values",
                        client -> client.at("/a/new")
                                .as(Integer.class)
                                .values()
                                .next()
                                .map(value -> value.isPresent())),
                Named.of(
                        "cache",
                        client -> client.cache(ObserveSpec.subtree("/a"))
                                .ready()
                                .map(cache -> cache.get("/a/new") != null)),
                Named.of(
                        "settings",
                        client -> client.admin()
                                .settings()
                                .map(all ->
                                        all.settings().stream().anyMatch(setting -> setting.value() == TIMEOUT_MAX))));
    }

    @ParameterizedTest
    @MethodSource("firstCalls")
    void theFirstCallSeesTheWrite(FirstCall seesTheWrite) {
        THREE.run(ensemble -> {
            FluxkeeperClient client = connectAt(ensemble, writeWithoutAFollower(ensemble));

            assertThat(ensemble.await(seesTheWrite.apply(client), ofSeconds(7))).isTrue();
        });
    }

    @Test
    void aClientThatKnowsOnlyThatFollowerFails() {
        THREE.run(ensemble -> {
            FluxkeeperClient client = ensemble.await(FluxkeeperClient.builder()
                    .addresses(Operator.addressOf(ensemble, writeWithoutAFollower(ensemble)))
                    .givenAddressesOnly()
                    .withoutSession()
                    .requestTimeout(ofSeconds(10))
                    .connect());

            assertThatThrownBy(() -> ensemble.await(client.at("/a/new").exists()))
                    .isInstanceOf(RetryableException.class)
                    .hasMessageContaining("NOT_SERVING");
        });
    }

    @Test
    void aPeerThatHasLongBeenWithoutAQuorumCostsNoWait() {
        THREE.run(ensemble -> {
            PeerId follower = writeWithoutAFollower(ensemble);
            ensemble.runFor(ofSeconds(20));
            FluxkeeperClient client = connectAt(ensemble, follower);

            assertThat(ensemble.await(client.at("/a/new").exists(), ofSeconds(1)))
                    .isTrue();
        });
    }

    /** Returns the follower that has missed the writes. */
    private static PeerId writeWithoutAFollower(SimulatedEnsemble ensemble) {
        PeerId leader = ensemble.leader();
        FluxkeeperClient writer = ensemble.await(FluxkeeperClient.builder()
                .addresses(Operator.addressOf(ensemble, leader))
                .connect());
        ensemble.await(writer.at("/a").put(0));
        ensemble.runFor(ofSeconds(1));
        PeerId follower = ensemble.peers().stream()
                .filter(peer -> !peer.equals(leader))
                .findFirst()
                .orElseThrow();
        ensemble.peers().stream()
                .filter(peer -> !peer.equals(follower))
                .forEach(peer -> ensemble.cutLink(follower, peer));
        ensemble.await(writer.at("/a/new").put(1));
        ensemble.await(writer.admin().changeSettings(Map.of("sessionTimeoutMillisMax", TIMEOUT_MAX)));
        return follower;
    }

    private static FluxkeeperClient connectAt(SimulatedEnsemble ensemble, PeerId peer) {
        while (true) {
            FluxkeeperClient client = ensemble.await(FluxkeeperClient.builder()
                    .addresses(ensemble.addresses())
                    .withoutSession()
                    .connect());
            if (ensemble.await(client.admin().status()).peer().equals(peer)) {
                return client;
            }
            ensemble.await(client.close());
        }
    }
}
