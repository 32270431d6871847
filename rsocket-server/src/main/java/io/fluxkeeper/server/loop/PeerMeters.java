package io.fluxkeeper.server.loop;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The meters of one peer, all tagged with {@code peer}. Closing removes the meters from the registry, so that a peer
 * restarted in the same process can register new ones. Meters created after closing are removed immediately.
 * Thread-safe.
 */
public final class PeerMeters implements AutoCloseable {
    private final MeterRegistry registry;
    private final Tags tags;
    /** The registered meters. This object's lock guards this list, {@link #counterSources} and {@link #closed}. */
    private final List<Meter> meters = new ArrayList<>();
    /** Keeps the suppliers of function counters alive, because the registry references them only weakly. */
    private final List<Supplier<Number>> counterSources = new ArrayList<>();

    private boolean closed;

    private final RecentTimes journalAppends = new RecentTimes();
    private final AtomicLong diskFreeBytes = new AtomicLong(-1);

    public PeerMeters(MeterRegistry registry, int peer) {
        this(registry, Tags.of("peer", Integer.toString(peer)));
    }

    private PeerMeters(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.tags = tags;
    }

    /** Creates a separate set of meters for a component that may end before the peer does. The caller must close it. */
    public PeerMeters child() {
        return new PeerMeters(registry, tags);
    }

    /** Recent journal append times. They are kept here so that status queries can read them with any meter registry. */
    public RecentTimes journalAppends() {
        return journalAppends;
    }

    /**
     * The free disk space in bytes, or -1 until the journal thread has checked it. The value is kept here so that
     * status queries can read it with any meter registry.
     */
    public AtomicLong diskFreeBytes() {
        return diskFreeBytes;
    }

    /** Creates a timer that publishes its median and 99th percentile. */
    public Timer timer(String name, String description) {
        return track(Timer.builder(name)
                .description(description)
                .tags(tags)
                .publishPercentiles(0.5, 0.99)
                .register(registry));
    }

    /**
     * Creates a timer without percentiles. There is one timer per route and outcome, so percentiles would cost too much
     * memory.
     */
    public Timer requestTimer(String name, String description, String... moreTags) {
        return track(Timer.builder(name)
                .description(description)
                .tags(tags.and(moreTags))
                .register(registry));
    }

    public DistributionSummary summary(String name, String description) {
        return track(DistributionSummary.builder(name)
                .description(description)
                .tags(tags)
                .register(registry));
    }

    public void gauge(String name, String description, Supplier<Number> value, String... moreTags) {
        track(Gauge.builder(name, value)
                .description(description)
                .tags(tags.and(moreTags))
                .strongReference(true)
                .register(registry));
    }

    /** Registers a counter whose value comes from the supplier. */
    public synchronized void counter(String name, String description, Supplier<Number> value, String... moreTags) {
        counterSources.add(value);
        track(FunctionCounter.builder(name, value, v -> v.get().doubleValue())
                .description(description)
                .tags(tags.and(moreTags))
                .register(registry));
    }

    /** Creates a counter that the caller increments. */
    public Counter counter(String name, String description, String... moreTags) {
        return track(Counter.builder(name)
                .description(description)
                .tags(tags.and(moreTags))
                .register(registry));
    }

    private synchronized <M extends Meter> M track(M meter) {
        if (closed) {
            registry.remove(meter);
        } else {
            meters.add(meter);
        }
        return meter;
    }

    @Override
    public synchronized void close() {
        closed = true;
        meters.forEach(registry::remove);
        meters.clear();
        counterSources.clear();
    }
}
