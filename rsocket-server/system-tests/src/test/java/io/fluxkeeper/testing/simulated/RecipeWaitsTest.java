package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.barrier.Barrier;
import io.fluxkeeper.client.recipe.barrier.Latch;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Membership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A wait that cannot succeed ends with an error and leaves nothing behind. */
class RecipeWaitsTest {
    @Test
    void closingTheClientOpensNeitherLatchNorBarrier() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            for (Function<FluxkeeperClient, Mono<Void>> wait : List.<Function<FluxkeeperClient, Mono<Void>>>of(
                    Latch.of("/l", 1)::opened, Barrier.of("/b", 2)::pass)) {
                FluxkeeperClient client = ensemble.client();
                assertThatThrownBy(() -> ensemble.await(
                                wait.apply(client).and(client.close().delaySubscription(Duration.ofSeconds(1)))))
                        .isInstanceOf(ClientClosedException.class);
            }
        });
    }

    @Test
    void aMemberDoesNotWaitForAPersistentZnode() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(client.at("/g/a").put("x"));
            assertThatThrownBy(() -> ensemble.await(Group.of("/g").join(client, "a", null)))
                    .hasMessageContaining("persistent znode");
        });
    }

    @Test
    void aJoinThatTimesOutLeavesNoMember() {
        Simulation.peers(3).seeds(3).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            Group group = Group.of("/g");
            List<String> joined = ensemble.await(Flux.range(0, 100)
                    .concatMap(i -> group.join(client, "m" + i, null).timeout(Duration.ofMillis(i), Mono.empty()))
                    .map(Membership::name)
                    .collectList());
            // The timeout fires while the membership is being emitted, so Reactor drops the membership.
            Sinks.One<Boolean> timeout = Sinks.one();
            assertThatThrownBy(() -> ensemble.await(group.join(client, "dropped", null)
                            .doOnNext(member -> timeout.tryEmitValue(true))
                            .timeout(timeout.asMono())))
                    .hasCauseInstanceOf(TimeoutException.class);
            ensemble.runFor(Duration.ofSeconds(1));

            assertThat(joined).hasSizeBetween(1, 99);
            assertThat(ensemble.await(client.at("/g").childNames().collectList()))
                    .hasSameElementsAs(joined);
        });
    }
}
