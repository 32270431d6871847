package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.core.znode.Stat;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Callers that do not wait must not keep each other from a free lock. */
class TryLockTest {
    private static Mono<Boolean> tryOnce(FluxkeeperClient client, LockSpec spec) {
        return DistributedLock.of(spec.waitAtMost(Duration.ZERO))
                .using(client, fence -> Mono.just(true))
                .single()
                .onErrorReturn(TimeoutException.class, false);
    }

    @Test
    void manyCallersKeepGettingTheLock() {
        Simulation.peers(3).seed(1).run(ensemble -> {
            List<FluxkeeperClient> clients = IntStream.range(0, 8)
                    .mapToObj(n -> ensemble.start("c" + n, own -> Mono.never()).client())
                    .toList();
            ensemble.runFor(Duration.ofSeconds(2));
            Flux<Boolean> tries = Flux.range(0, 32)
                    .flatMap(n -> tryOnce(clients.get(n % 8), LockSpec.exclusive("/lock"))
                            .repeat(59));

            assertThat(ensemble.await(tries.filter(acquired -> acquired).count()))
                    .isGreaterThan(10);
        });
    }

    @Test
    void aRejectedCallerCreatesNoZnode() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.runFor(Duration.ofSeconds(2));
            ensemble.await(DistributedLock.of(LockSpec.shared("/read").and(LockSpec.permits("/pool", 2, 3)))
                    .acquire(client));
            Mono<List<Stat>> stats = Flux.just("/", "/read", "/pool")
                    .concatMap(path -> client.at(path).stat())
                    .collectList();
            List<Stat> before = ensemble.await(stats);

            assertThat(List.of(
                            LockSpec.exclusive("/free").and(LockSpec.exclusive("/read")),
                            LockSpec.permits("/pool", 2, 9),
                            LockSpec.shared("/pool")))
                    .noneMatch(spec -> ensemble.await(tryOnce(client, spec)));
            assertThat(ensemble.await(stats)).isEqualTo(before);
            assertThat(List.of(LockSpec.shared("/read"), LockSpec.permits("/pool", 1, 3)))
                    .allMatch(spec -> ensemble.await(tryOnce(client, spec)));
        });
    }
}
