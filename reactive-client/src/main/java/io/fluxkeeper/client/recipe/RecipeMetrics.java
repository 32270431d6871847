package io.fluxkeeper.client.recipe;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.RecipeMeters;
import io.fluxkeeper.client.recipe.support.RecipeMeters.Backlog;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports a client's lock waits, queue backlogs and failed jobs to Micrometer: {@code new RecipeMetrics(client).bindTo(registry)}.
 * Requires {@code io.micrometer:micrometer-core}. The Spring Boot starter does this for you.
 */
public final class RecipeMetrics implements MeterBinder {
    private static final String PREFIX = "fluxkeeper.client.";
    private static final String PATH = "path";

    private final RecipeMeters meters;

    public RecipeMetrics(FluxkeeperClient client) {
        this.meters = RecipeMeters.of(client);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        meters.add(new Binding(registry));
    }

    private static final class Binding implements RecipeMeters.Recorder {
        private record Gauges(AtomicReference<Backlog> backlog, List<Meter> meters) {}

        private final MeterRegistry registry;
        private final Map<String, Gauges> queues = new HashMap<>();

        Binding(MeterRegistry registry) {
            this.registry = registry;
        }

        @Override
        public void lockWaited(String label, RecipeMeters.LockOutcome outcome, long nanos) {
            Timer.builder(PREFIX + "lock.wait")
                    .description("Time from asking for a lock until the wait ended")
                    .tags(PATH, label, "outcome", outcome.name().toLowerCase(Locale.ROOT))
                    .register(registry)
                    .record(nanos, TimeUnit.NANOSECONDS);
        }

        @Override
        public void jobFailed(String label, boolean givenUp) {
            Counter.builder(PREFIX + "job.failures")
                    .description("Failed attempts at queue elements and tasks")
                    .tags(PATH, label, "outcome", givenUp ? "abandoned" : "retried")
                    .register(registry)
                    .increment();
        }

        @Override
        public synchronized void queueSampled(String label, @Nullable Backlog backlog) {
            if (backlog != null) {
                queues.computeIfAbsent(label, first -> register(label, backlog))
                        .backlog()
                        .set(backlog);
            } else if (queues.containsKey(label)) {
                queues.remove(label).meters().forEach(registry::remove);
            }
        }

        private Gauges register(String label, Backlog first) {
            AtomicReference<Backlog> latest = new AtomicReference<>(first);
            Supplier<Backlog> now = () -> Objects.requireNonNull(latest.get());
            Meter age = TimeGauge.builder(
                            PREFIX + "queue.age", () -> now.get().age().toMillis(), TimeUnit.MILLISECONDS)
                    .description("Time for which the next element has been waiting for a consumer")
                    .tag(PATH, label)
                    .register(registry);
            return new Gauges(
                    latest,
                    List.of(
                            age,
                            depth(label, "ready", () -> now.get().ready()),
                            depth(label, "delayed", () -> now.get().delayed()),
                            depth(label, "failed", () -> now.get().failed())));
        }

        private Meter depth(String label, String state, Supplier<Number> count) {
            return Gauge.builder(PREFIX + "queue.depth", count)
                    .description("Elements in the queue")
                    .tags(PATH, label, "state", state)
                    .register(registry);
        }
    }
}
