package io.fluxkeeper.server.admin;

import io.fluxkeeper.server.zookeeper.HttpCommands;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.Set;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Exports this process's metrics in the Prometheus text format. Thread-safe. */
public final class PrometheusExporter implements AutoCloseable {
    private static final String OPEN_METRICS = "application/openmetrics-text";

    /**
     * The upper bounds of the latency histogram buckets. Buckets are exported instead of percentiles, because
     * percentiles cannot be aggregated across peers.
     */
    private static final double[] BUCKETS = DoubleStream.of(1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000)
            .map(millis -> millis * Duration.ofMillis(1).toNanos())
            .toArray();

    private static final Set<String> WITH_BUCKETS =
            Set.of("fluxkeeper.journal.append", "fluxkeeper.store.commit", "fluxkeeper.client.requests");

    private final PrometheusMeterRegistry prometheus;
    private final MeterRegistry all;
    private final JvmGcMetrics pauses = new JvmGcMetrics();

    /** Null until {@link #addZooKeeperNames} is called. */
    private volatile @Nullable ZooKeeperMetrics zooKeeper;

    /** A scrape result and its negotiated content type. */
    record Text(String contentType, String lines) {}

    /** @param embedder the embedding application's registry, which also receives the peer's meters; may be null */
    public PrometheusExporter(@Nullable MeterRegistry embedder) {
        prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        prometheus.config().meterFilter(new Buckets());
        pauses.bindTo(prometheus);
        new JvmMemoryMetrics().bindTo(prometheus);
        new ProcessorMetrics().bindTo(prometheus);
        new UptimeMetrics().bindTo(prometheus);
        new FileDescriptorMetrics().bindTo(prometheus);
        all = embedder == null
                ? prometheus
                : new CompositeMeterRegistry().add(embedder).add(prometheus);
    }

    /** Returns the registry for the peer's meters. */
    public MeterRegistry registry() {
        return all;
    }

    /**
     * Returns the Prometheus registry, which has no meters of other peers. The embedding application's registry, in
     * contrast, may be shared by several peers.
     */
    MeterRegistry exported() {
        return prometheus;
    }

    /**
     * Also exports metrics under ZooKeeper's names from now on.
     *
     * @param commands null if the ZooKeeper port is disabled
     */
    public void addZooKeeperNames(AdminQuery adminQuery, @Nullable HttpCommands commands) {
        zooKeeper = new ZooKeeperMetrics(prometheus, adminQuery, commands);
    }

    Mono<Text> text(@Nullable String accept) {
        String type = accept != null && accept.contains(OPEN_METRICS)
                ? OPEN_METRICS + "; version=1.0.0; charset=utf-8"
                : "text/plain; version=0.0.4; charset=utf-8";
        ZooKeeperMetrics more = zooKeeper;
        // They come first, because OpenMetrics ends with a marker.
        return (more == null ? Mono.just("") : more.text())
                .map(first -> new Text(type, first + prometheus.scrape(type)));
    }

    @Override
    public void close() {
        pauses.close();
        prometheus.close();
    }

    private static final class Buckets implements MeterFilter {
        @Override
        public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
            return WITH_BUCKETS.contains(id.getName())
                    ? DistributionStatisticConfig.builder()
                            .percentiles()
                            .serviceLevelObjectives(BUCKETS)
                            .build()
                            .merge(config)
                    : config;
        }
    }
}
