package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Membership;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Recipes need no permissions beyond their own paths, and report the permissions that they lack there. */
class RecipePermissionsTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    private static void deny(SimulatedEnsemble ensemble, FluxkeeperClient client, String path, int permissions) {
        ensemble.await(client.at(path).setAcl(List.of(new Acl(Acl.ALL & ~permissions, Identity.ANYONE))));
    }

    @Test
    void aMemberLeavesBelowAnUnreadableRoot() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            Membership member = ensemble.await(Group.of("/workers").join(client, "a", null));
            deny(ensemble, client, "/", Acl.READ);

            ensemble.await(member.leave(), WAIT);

            assertThat(ensemble.await(client.at("/workers/a").exists())).isFalse();
        });
    }

    @Test
    void aLockRequestWithAnUnknownOutcomeRecoversBelowAnUnreadableRoot() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.start(
                            "a",
                            options -> options.sessionTimeout(WAIT).requestTimeout(Duration.ofMillis(300)),
                            connected -> Mono.never())
                    .client();
            DistributedLock lock = DistributedLock.of("/locks/a");
            ensemble.await(lock.using(client, fence -> Mono.empty()).then());
            deny(ensemble, client, "/", Acl.READ);

            ensemble.pause(ensemble.leader(), Duration.ofSeconds(1));

            assertThat(ensemble.await(
                            lock.using(client, fence -> Mono.just("held")).last(), WAIT))
                    .isEqualTo("held");
        });
    }
}
