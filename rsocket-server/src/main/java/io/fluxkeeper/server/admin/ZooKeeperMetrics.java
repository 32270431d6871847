package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.zookeeper.HttpCommands;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Writes metrics with the names, units and labels of ZooKeeper's Prometheus provider, so that existing alerts keep
 * working. The text is valid in both exposition formats.
 */
final class ZooKeeperMetrics {
    /** How long a scrape waits for the replica, and how long its answer serves other scrapes, which need no login. */
    private static final Duration OVERVIEW_TIME = Duration.ofSeconds(1);

    /** These override {@code mntr}'s figures, whose {@code approximate_data_size} leaves out the values on disk. */
    private static final Map<String, String> GAUGES = Map.of(
            "znode_count", "fluxkeeper.znodes",
            "approximate_data_size", "fluxkeeper.tree.content.bytes");

    private static final Map<String, String> SUMMARIES = new TreeMap<>(Map.of(
            "election_time", "fluxkeeper.election",
            "fsynctime", "fluxkeeper.journal.append",
            "snapshottime", "fluxkeeper.store.commit"));

    private final MeterRegistry meters;
    private final Mono<Map<String, Object>> monitor;

    /** @param commands null if the ZooKeeper port is disabled */
    ZooKeeperMetrics(MeterRegistry meters, AdminQuery adminQuery, @Nullable HttpCommands commands) {
        this.meters = meters;
        this.monitor =
                commands == null ? Mono.empty() : latestOverview(adminQuery).map(commands::monitor);
    }

    /** Falls back to the previous answer, because a series that vanished under overload would resolve its alert. */
    private static Mono<ServerReply.Overview> latestOverview(AdminQuery adminQuery) {
        AtomicReference<ServerReply.@Nullable Overview> latest = new AtomicReference<>();
        return Mono.defer(adminQuery::overview)
                .transform(Timeouts.after(OVERVIEW_TIME))
                .doOnNext(latest::set)
                .onErrorResume(busy -> Mono.justOrEmpty(latest.get()))
                .cache(OVERVIEW_TIME);
    }

    Mono<String> text() {
        return monitor.defaultIfEmpty(Map.of()).map(figures -> {
            StringBuilder text = new StringBuilder();
            gauges(text, figures);
            summaries(text);
            memory(text, "used", MemoryUsage::getUsed);
            memory(text, "committed", MemoryUsage::getCommitted);
            memory(text, "max", MemoryUsage::getMax);
            memory(text, "init", MemoryUsage::getInit);
            return text.toString();
        });
    }

    private void gauges(StringBuilder text, Map<String, Object> figures) {
        Map<String, Object> all = new TreeMap<>(figures);
        GAUGES.forEach((name, own) -> {
            Gauge gauge = meters.find(own).gauge();
            if (gauge != null) {
                all.put(name, (long) gauge.value());
            }
        });
        all.forEach((name, value) -> {
            if (value instanceof Number) {
                text.append("# TYPE " + name + " gauge\n" + name + " " + value + "\n");
            }
        });
    }

    private void summaries(StringBuilder text) {
        SUMMARIES.forEach((name, own) -> {
            Timer timer = meters.find(own).timer();
            if (timer != null) {
                text.append("# TYPE " + name + " summary\n");
                text.append(name + "_count " + timer.count() + "\n");
                text.append(name + "_sum " + timer.totalTime(TimeUnit.MILLISECONDS) + "\n");
            }
        });
    }

    private static void memory(StringBuilder text, String kind, ToLongFunction<MemoryUsage> bytes) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        String name = "jvm_memory_bytes_" + kind;
        text.append("# TYPE " + name + " gauge\n");
        text.append(name + "{area=\"heap\"} " + bytes.applyAsLong(memory.getHeapMemoryUsage()) + "\n");
        text.append(name + "{area=\"nonheap\"} " + bytes.applyAsLong(memory.getNonHeapMemoryUsage()) + "\n");
    }
}
