package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.RequestTimers;
import io.fluxkeeper.server.front.ThrottledLog;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * The state that all connections of the ZooKeeper port share.
 *
 * @param timers the request timers
 * @param ended the total traffic of closed connections
 * @param connections the open connections
 * @param builtOn when this program was built
 * @param startNanos when this port was opened
 * @param closings logs why connections are closed
 * @param warnedNanos when the last rate-limited warning was logged
 * @param plainPort the bound client port; -1 for none
 * @param securePort the bound secure port; -1 for none
 * @param listings limits the lists of sessions that are being built
 */
record ZooKeeperServices(
        FrontServices front,
        ZooKeeperSettings settings,
        RequestTimers timers,
        TrafficStats ended,
        Set<ZooKeeperConnection> connections,
        UnsentEvents unsentEvents,
        Mono<DirectorySizes> directorySizes,
        String builtOn,
        long startNanos,
        ThrottledLog closings,
        ProvisionalSessions provisional,
        AtomicLong warnedNanos,
        AtomicInteger plainPort,
        AtomicInteger securePort,
        Semaphore listings) {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperServices.class);

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** ZooKeeper's default {@code tickTime}. */
    static final int TICK_MILLIS = 2_000;

    ZooKeeperServices(FrontServices front, ZooKeeperSettings settings, RequestTimers timers) {
        this(
                front,
                settings,
                timers,
                new TrafficStats(),
                ConcurrentHashMap.newKeySet(),
                new UnsentEvents(MemoryBudgets.ofThisJvm().events()),
                DirectorySizes.of(settings.dataDirectory(), settings.journalDirectory()),
                BuildDate.read(),
                System.nanoTime(),
                new ThrottledLog(LoggerFactory.getLogger(ZooKeeperConnection.class), Level.INFO),
                new ProvisionalSessions(),
                new AtomicLong(System.nanoTime() - WARNING_INTERVAL_NANOS),
                new AtomicInteger(-1),
                new AtomicInteger(-1),
                new Semaphore(SessionListing.CONCURRENT_MAX));
    }

    long uptimeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    /** Logs at most one warning a minute, because rejected clients reconnect every second. */
    void warn(String message) {
        long now = System.nanoTime();
        long before = warnedNanos.get();
        if (now - before >= WARNING_INTERVAL_NANOS && warnedNanos.compareAndSet(before, now)) {
            LOG.warn("{}", message);
        }
    }

    /** The total traffic of all open and closed connections. */
    TrafficStats traffic() {
        TrafficStats all = new TrafficStats();
        all.add(ended);
        connections.forEach(connection -> all.add(connection.serverTraffic()));
        return all;
    }

    /** Resets the server's totals, or the statistics of each connection. */
    Mono<Void> resetTraffic(boolean ofServer) {
        if (ofServer) {
            ended.clear();
        }
        return Flux.fromIterable(connections)
                .flatMap(connection -> Mono.fromRunnable(() -> connection.resetTraffic(ofServer))
                        .subscribeOn(
                                Schedulers.fromExecutor(connection.channel().eventLoop())))
                .then();
    }

    void opened(ZooKeeperConnection connection) {
        connections.add(connection);
        front.port().add(connection);
    }

    void closed(ZooKeeperConnection connection) {
        if (connections.remove(connection)) {
            ended.add(connection.serverTraffic());
        }
        front.port().remove(connection);
    }
}
