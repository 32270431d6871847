package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.testing.simulated.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class RecursiveSetAclTest {
    @Test
    void oneStepClosesABusyQueue() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            SharedQueue<Integer> queue = SharedQueue.of("/queue", Integer.class);
            FluxkeeperClient stranger = ensemble.client();
            FluxkeeperClient owner = ensemble.start(
                            "owner", options -> options.authenticate("digest", "a:b"), own -> Mono.never())
                    .client();
            ensemble.runFor(Duration.ofSeconds(1));
            Mono<Void> puts = queue.put(owner, 1).repeat(99).then();
            ensemble.await(puts);

            ensemble.await(puts.and(new RecursiveSetAcl(
                            owner, ZnodePath.of("/queue"), List.of(new Acl(Acl.ALL, new Identity("auth", ""))))
                    .run()));

            assertThat(ensemble.await(owner.at("/queue")
                            .subtree()
                            .concatMap(znode ->
                                    stranger.at(znode.path().value()).get().onErrorComplete(RefusedException.class))
                            .collectList()))
                    .isEmpty();
            assertThat(ensemble.await(
                            queue.consume(owner, 8, Mono::just).take(200).count()))
                    .isEqualTo(200);
        });
    }
}
