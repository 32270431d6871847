package io.fluxkeeper.client.connection;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * A watchdog that logs where application code blocks a client's event loop, well before missed heartbeats expire the
 * session. One daemon thread monitors all loops while any client exists. The fields are guarded by the class lock.
 */
final class EventLoopWatchdog {
    /** Keep this logger name: the manual documents it, and applications use it in their logging configuration. */
    private static final Logger LOG = LoggerFactory.getLogger("io.fluxkeeper.client.connection.BlockedLoops");

    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(100);

    private static final Map<Thread, Watched> WATCHED = new HashMap<>();
    private static boolean running;

    private record Watched(LoopProbe probe, int clients) {}

    private EventLoopWatchdog() {}

    /** Monitors the calling thread's event loop until the result is disposed. */
    static synchronized Disposable watch(Executor loop) {
        if (!LOG.isWarnEnabled()) {
            return Disposables.disposed();
        }
        Thread thread = Thread.currentThread();
        WATCHED.merge(
                thread,
                new Watched(new LoopProbe(loop, thread), 1),
                (known, added) -> new Watched(known.probe, known.clients + 1));
        if (!running) {
            Thread watchdog = new Thread(EventLoopWatchdog::run, "fluxkeeper-watchdog");
            watchdog.setDaemon(true);
            watchdog.start();
            running = true;
        }
        return Disposables.composite(() -> forget(thread));
    }

    private static synchronized void forget(Thread thread) {
        WATCHED.computeIfPresent(
                thread, (same, known) -> known.clients == 1 ? null : new Watched(known.probe, known.clients - 1));
    }

    /** Returns the loops to check; empty when the watchdog thread should exit. */
    private static synchronized List<Watched> nextRound() {
        running = !WATCHED.isEmpty() && !Thread.currentThread().isInterrupted();
        return running ? List.copyOf(WATCHED.values()) : List.of();
    }

    private static void run() {
        for (List<Watched> round = nextRound(); !round.isEmpty(); round = nextRound()) {
            for (Watched each : round) {
                LoopProbe.Blockage found = each.probe.sample();
                if (found != null) {
                    report(found);
                }
            }
            LockSupport.parkNanos(SAMPLE_INTERVAL.toNanos());
        }
    }

    private static void report(LoopProbe.Blockage blockage) {
        Throwable where = new Throwable("stack trace of the blocked event loop thread");
        where.setStackTrace(blockage.stack().toArray(StackTraceElement[]::new));
        LOG.warn(
                "{} is blocking the event loop {}, so the client cannot send heartbeats and may lose its session and"
                        + " locks. Move that work to Schedulers.boundedElastic(), with publishOn or subscribeOn",
                blockage.place(),
                blockage.thread(),
                where);
    }
}
