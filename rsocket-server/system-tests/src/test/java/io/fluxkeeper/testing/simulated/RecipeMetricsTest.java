package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.RecipeMetrics;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.support.RecipeMeters;
import io.fluxkeeper.client.recipe.support.RecipeMeters.Backlog;
import io.fluxkeeper.core.znode.ZnodePath;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class RecipeMetricsTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();

    private Timer waits(String path, String outcome) {
        return registry.get("fluxkeeper.client.lock.wait")
                .tags("path", path, "outcome", outcome)
                .timer();
    }

    @Test
    void lockWaitsAreTimedUnderABoundedNumberOfLabels() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            new RecipeMetrics(client).bindTo(registry);
            ensemble.await(Flux.range(0, 120)
                    .concatMap(n -> DistributedLock.of("/" + n + "/a").acquire(client))
                    .then());
            ensemble.await(DistributedLock.of(LockSpec.exclusive("/0/a").waitAtMost(Duration.ofSeconds(2)))
                    .acquire(client)
                    .onErrorComplete());

            assertThat(waits("/0", "timeout").totalTime(TimeUnit.SECONDS)).isBetween(2.0, 2.1);
            assertThat(waits("other", "acquired").count()).isEqualTo(20);
            assertThat(registry.getMeters()).hasSize(102);
        });
    }

    @Test
    void aQueueHasGaugesWhileItIsInUse() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            RecipeMeters meters = RecipeMeters.of(client);
            AtomicLong ready = new AtomicLong();
            Mono<Backlog> sample = Mono.fromSupplier(() -> new Backlog(ready.get(), 0, 0, Duration.ofSeconds(3)));
            Disposable first = meters.sampleQueue(ZnodePath.of("/q"), sample);
            new RecipeMetrics(client).bindTo(registry);
            Disposable second = meters.sampleQueue(ZnodePath.of("/q"), sample);
            first.dispose();
            ready.set(7);

            ensemble.runUntil(() -> registry.get("fluxkeeper.client.queue.depth")
                            .tag("state", "ready")
                            .gauge()
                            .value()
                    == 7);
            assertThat(registry.get("fluxkeeper.client.queue.age").timeGauge().value(TimeUnit.SECONDS))
                    .isEqualTo(3);
            second.dispose();
            assertThat(registry.getMeters()).isEmpty();
        });
    }
}
