package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.core.znode.ZnodeData;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** Locks coexist with an application's znodes, and remove their own. */
class LockDirectoryTest {
    private static Mono<Void> lockOnce(FluxkeeperClient client, String path) {
        return DistributedLock.of(LockSpec.exclusive(path).waitAtMost(Duration.ZERO))
                .using(client, fence -> Mono.empty())
                .then();
    }

    private static List<String> paths(SimulatedEnsemble ensemble) {
        return ensemble.await(ensemble.client()
                .at("/locks")
                .subtree()
                .map(znode -> znode.path().value())
                .collectList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"block-0", "block-0000000000", "latch-0000000000", "work-permit-0"})
    void persistentChildIsNoHolder(String name) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(client.at("/disk").child(name).put(null));
            ensemble.await(lockOnce(client, "/disk"));
            assertThat(ensemble.await(DistributedLock.of("/disk").line(client).next()))
                    .isEmpty();
        });
    }

    @Test
    void idleDirectoriesAreDeletedUnlessTheApplicationUsesThem() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(client.at("/locks/given").put(null));
            for (String name : List.of("given", "written", "user-7/profile", "user-7/profile")) {
                ensemble.await(lockOnce(client, "/locks/" + name));
            }
            ensemble.await(client.at("/locks/written").put(ZnodeData.text("data")));
            ensemble.runFor(Duration.ofSeconds(10));
            assertThat(paths(ensemble)).containsExactly("/locks", "/locks/given", "/locks/written");
        });
    }

    private static Mono<String> lockNodeOfOneUse(FluxkeeperClient client) {
        return DistributedLock.of("/locks/a")
                .using(client, fence -> Mono.just(fence.checks().get(0).target()))
                .single();
    }

    @Test
    void directoryThatWasRecreatedBetweenTwoUsesDoesNotReviveAFence() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            String first = ensemble.await(lockNodeOfOneUse(client));
            ensemble.await(
                    client.at("/locks/a").delete().then(client.at("/locks/a").put(null)));

            assertThat(ensemble.await(lockNodeOfOneUse(client)))
                    .endsWith("0000")
                    .isNotEqualTo(first);
        });
    }

    @Test
    void closingTheClientDeletesThemAtOnce() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(lockOnce(client, "/locks/a").then(client.close()));
            assertThat(paths(ensemble)).containsExactly("/locks");
        });
    }
}
