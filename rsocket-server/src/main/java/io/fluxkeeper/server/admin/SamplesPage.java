package io.fluxkeeper.server.admin;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;

/**
 * {@code /samples}: this peer's main metrics of the last five minutes, oldest first. The peer keeps them so that the
 * console's graphs show what happened before an operator signed in. Confined to the admin port's event loop.
 */
public final class SamplesPage implements AdminEndpoint {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final int SAMPLES_MAX = 150;

    /**
     * The routes that are left out of the request latency, because their timers measure how long a stream stayed open.
     */
    private static final Set<String> STREAMS = Set.of("watch", "observe");

    private final Deque<Sample> samples = new ArrayDeque<>();
    private final MeterRegistry meters;

    /** A timer's totals since the peer started. */
    private record Totals(long count, double millis) {}

    private record Sample(
            long time,
            Totals requests,
            Totals appends,
            long connections,
            long sessions,
            long znodes,
            long treeBytes,
            long treeBytesMax) {}

    private SamplesPage(MeterRegistry meters) {
        this.meters = meters;
    }

    /** Creates the endpoint, which then samples the metrics periodically until the event loop is shut down. */
    public static SamplesPage start(PrometheusExporter metrics, ScheduledExecutorService loop) {
        SamplesPage page = new SamplesPage(metrics.exported());
        var _ = loop.scheduleWithFixedDelay(
                page::sample, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return page;
    }

    private void sample() {
        if (samples.size() == SAMPLES_MAX) {
            samples.removeFirst();
        }
        samples.addLast(new Sample(
                System.currentTimeMillis(),
                totals("client.requests"),
                totals("journal.append"),
                gauge("client.connections"),
                gauge("sessions"),
                gauge("znodes"),
                gauge("tree.bytes"),
                gauge("tree.bytes.max")));
    }

    private Totals totals(String name) {
        long count = 0;
        double millis = 0;
        for (Timer timer : meters.find("fluxkeeper." + name).timers()) {
            String route = timer.getId().getTag("route");
            if (route == null || !STREAMS.contains(route)) {
                count += timer.count();
                millis += timer.totalTime(TimeUnit.MILLISECONDS);
            }
        }
        return new Totals(count, millis);
    }

    private long gauge(String name) {
        return (long) meters.find("fluxkeeper." + name).gauges().stream()
                .mapToDouble(Gauge::value)
                .sum();
    }

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of());
        return Mono.just(AdminResponse.json(samples));
    }
}
