package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests peers that lag, or whose disks hang or are slow. Times are virtual, with the default timing. */
class GrayFailureTest {
    private static final Simulation THREE = Simulation.peers(3).seeds(Integer.getInteger("simulated.seeds", 2));
    private static final Duration HANG = ofSeconds(30);
    private static final Duration REACTION_MAX = ofMinutes(1);

    @ParameterizedTest
    @CsvSource({"ZAB, journal", "MULTI_PAXOS, journal", "ZAB, state store", "MULTI_PAXOS, state store"})
    void followerWithAHungDiskDisconnectsClientsUntilItRecovers(Algorithm consensus, String part) {
        THREE.consensus(consensus).run(ensemble -> {
            ReplicaHost follower = follower(ensemble);
            FluxkeeperClient writer =
                    ensemble.await(builder(ensemble, ensemble.leader()).connect());
            Zxid created = ensemble.await(writer.raw().create("/watched", null)).zxid();
            AtomicReference<Zxid> seen = new AtomicReference<>(Zxid.ZERO);
            clientAt(ensemble, follower)
                    .watch(WatchSpec.znode("/watched").after(Zxid.ZERO))
                    .subscribe(event -> seen.set(event.zxid()));
            ensemble.runUntil(() -> seen.get().equals(created));

            if (part.equals("journal")) {
                follower.storage().delaySyncs(HANG);
            } else {
                follower.storage().submit(new ReplicaInput.StoreBehind(true));
            }
            ensemble.await(writer.raw().create("/pending", null));

            ensemble.runUntil(() -> !follower.serves(), HANG);
            assertThat(follower.status().note()).contains("Disk stalled", part);
            assertThatThrownBy(() -> readOnlyAt(ensemble, follower)).hasMessageContaining("NOT_SERVING");
            Zxid written =
                    ensemble.await(writer.raw().set("/watched", new byte[1])).zxid();
            ensemble.runUntil(() -> seen.get().equals(written));
            assertThat(follower.serves())
                    .as("the watch has moved to another peer")
                    .isFalse();

            follower.storage().delaySyncs(Duration.ZERO);
            follower.storage().submit(new ReplicaInput.StoreBehind(false));

            ensemble.runUntil(follower::serves, REACTION_MAX);
            assertThat(readOnlyAt(ensemble, follower)).hasSize(1);
        });
    }

    @ParameterizedTest
    @EnumSource
    void clientsLeaveAFollowerWithASlowDisk(Algorithm consensus) {
        THREE.consensus(consensus).run(ensemble -> {
            ReplicaHost follower = follower(ensemble);
            FluxkeeperClient client = clientAt(ensemble, follower);
            keepWriting(ensemble, ensemble.leader());

            follower.storage().delaySyncs(ofSeconds(1));

            ensemble.runUntil(() -> !follower.serves(), REACTION_MAX);
            assertThat(follower.status().note()).contains("Too slow to serve");
            ensemble.await(client.raw().get("/a"));
            assertThat(ensemble.await(client.admin().status()).peer()).isNotEqualTo(follower.id());

            follower.storage().delaySyncs(Duration.ZERO);
            ensemble.runUntil(follower::serves, REACTION_MAX);
        });
    }

    @ParameterizedTest
    @EnumSource
    void leaderWithASlowDiskTransfersLeadershipAndStaysAFollower(Algorithm consensus) {
        THREE.consensus(consensus).run(ensemble -> {
            ReplicaHost slow = ensemble.hosts().host(ensemble.leader());
            FluxkeeperClient writer = keepWriting(ensemble, follower(ensemble).id());

            slow.storage().delaySyncs(ofSeconds(1));

            ensemble.runUntil(() -> !slow.leads(), REACTION_MAX);
            PeerId successor = ensemble.leader();
            assertThat(successor).isNotEqualTo(slow.id());
            ensemble.runUntil(slow::serves, REACTION_MAX);
            ensemble.await(writer.raw().set("/a", null));
            assertThat(ensemble.leader()).isEqualTo(successor);
        });
    }

    @ParameterizedTest
    @EnumSource
    void aFollowerThatOnlyLaggedKeepsNoOldState(Algorithm consensus) {
        THREE.consensus(consensus).run(ensemble -> {
            PeerId leader = ensemble.leader();
            PeerId follower = follower(ensemble).id();
            FluxkeeperClient writer = ensemble.client();
            Zxid before = ensemble.await(writer.raw().create("/a", null)).zxid();
            awaitApplied(ensemble, follower, before);
            var states = ensemble.hosts().disk(follower).states();
            List<String> oldState = states.names();
            ensemble.kill(follower);
            ensemble.kill(leader); // for a new epoch
            ensemble.restart(leader);
            ensemble.leader();
            Zxid last = ensemble.await(Flux.range(0, 2 * PeerDisk.HISTORY_ENTRIES)
                            .flatMapSequential(_ -> writer.raw().set("/a", new byte[500]))
                            .last())
                    .zxid();
            ensemble.runFor(ofSeconds(15)); // the writes are checkpointed after ten seconds

            ensemble.restart(follower);

            awaitApplied(ensemble, follower, last);
            ensemble.runUntil(() -> states.names().stream().noneMatch(oldState::contains), REACTION_MAX);
            assertThat(ensemble.history()).anyMatch(line -> line.endsWith("has installed a snapshot"));
            assertThat(oldState).isNotEmpty();
            assertThat(states.kept()).isEmpty();
        });
    }

    private static ReplicaHost follower(SimulatedEnsemble ensemble) {
        return ensemble.hosts().host(new PeerId(ensemble.leader().value() == 1 ? 2 : 1));
    }

    private static void awaitApplied(SimulatedEnsemble ensemble, PeerId peer, Zxid zxid) {
        ensemble.runUntil(() -> !zxid.isAfter(ensemble.hosts().host(peer).lastApplied()));
    }

    private static FluxkeeperClientBuilder builder(SimulatedEnsemble ensemble, PeerId peer) {
        return FluxkeeperClient.builder()
                .singleSession()
                .addresses(ensemble.addresses().split(",", -1)[peer.value() - 1]);
    }

    /** Connects a sessionless client to the follower. The client also knows the other peers. */
    private static FluxkeeperClient clientAt(SimulatedEnsemble ensemble, ReplicaHost follower) {
        Mono<FluxkeeperClient> connect = FluxkeeperClient.builder()
                .addresses(ensemble.addresses())
                .withoutSession()
                .connect();
        while (true) {
            FluxkeeperClient client = ensemble.await(connect);
            if (ensemble.await(client.admin().status()).peer().equals(follower.id())) {
                return client;
            }
            ensemble.await(client.close());
        }
    }

    private static byte[] readOnlyAt(SimulatedEnsemble ensemble, ReplicaHost peer) {
        Mono<FluxkeeperClient> connect = builder(ensemble, peer.id())
                .givenAddressesOnly()
                .withoutSession()
                .requestTimeout(ofSeconds(1))
                .connect();
        return ensemble.await(Mono.usingWhen(connect, client -> client.raw().get("/watched"), FluxkeeperClient::close))
                .data();
    }

    private static FluxkeeperClient keepWriting(SimulatedEnsemble ensemble, PeerId at) {
        FluxkeeperClient writer = ensemble.await(builder(ensemble, at).connect());
        ensemble.await(writer.raw().create("/a", null));
        writer.raw().set("/a", null).delaySubscription(ofMillis(20)).repeat().subscribe();
        return writer;
    }
}
