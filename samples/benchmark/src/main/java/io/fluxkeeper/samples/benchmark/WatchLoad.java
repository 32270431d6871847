package io.fluxkeeper.samples.benchmark;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The watchers of a workload, and the writes that they receive. A write lasts until the last watcher has its event. */
final class WatchLoad {
    /** Shorter than the wait of {@link Load#stop}, so that the failure names the lost event. */
    private static final Duration DELIVERY_TIME = Duration.ofSeconds(30);

    private final boolean subtree;
    private final List<LoadConnection> writers;
    private final Deliveries deliveries;
    private final List<Watcher> watchers = new ArrayList<>();
    private final AtomicLong turn = new AtomicLong();
    private @Nullable StalledWatcher stalled;

    /** @param writers one connection to each server; they take turns, so the result does not depend on which leads */
    WatchLoad(Options options, List<LoadConnection> writers) {
        this.writers = writers;
        subtree = options.workload == Workload.SUBTREE;
        deliveries = new Deliveries(options.connections, options.slots(), DELIVERY_TIME);
    }

    /**
     * Starts one watch on each connection, and waits until all are active. ZooKeeper's client would merge several
     * watchers on one connection, and its server would send them a single event.
     */
    void watch(List<LoadConnection> connections) {
        Flux.fromIterable(connections)
                .map(connection ->
                        started(connection, new Watcher(Long.MAX_VALUE, deliveries::received, deliveries::fail)))
                .collectList()
                .flatMapMany(starts -> Flux.merge(Flux.fromIterable(starts), LoadConnection.SETUP_IN_FLIGHT))
                .blockLast(LoadConnection.SETUP_TIME);
    }

    /** Adds a watcher that stops requesting events. The writes do not wait for it. */
    void stall(LoadConnection connection) {
        StalledWatcher added = new StalledWatcher(deliveries::fail);
        stalled = added;
        started(connection, added.watcher()).block(LoadConnection.SETUP_TIME);
    }

    private Mono<Void> started(LoadConnection connection, Watcher watcher) {
        watchers.add(watcher);
        return Mono.create(start -> connection
                .changes(Keys.WATCHED, subtree, start::success)
                .doOnError(start::error)
                .subscribe(watcher));
    }

    OperationSource writes(Supplier<String> paths, byte[] value) {
        return () -> {
            Mono<Void> delivered = deliveries.expect();
            return writers.get((int) (turn.getAndIncrement() % writers.size()))
                    .set(paths.get(), value)
                    .then(delivered);
        };
    }

    /**
     * Checks, after the last write, that no watcher has failed and that a stalled one receives every change.
     *
     * @return a sentence about the stalled watcher; empty without one
     */
    String verify() {
        String report = "";
        if (stalled != null) {
            long begun = System.nanoTime();
            stalled.catchUp(deliveries.changes(), DELIVERY_TIME).block();
            report = String.format(
                    Locale.ROOT,
                    "the stalled watcher then received all %,d changes, in %,d ms",
                    deliveries.changes(),
                    (System.nanoTime() - begun) / 1_000_000);
        }
        deliveries.check();
        return report;
    }

    void stopWatchers() {
        watchers.forEach(Watcher::dispose);
        watchers.clear();
    }
}
