package io.fluxkeeper.server.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the replica on an event loop that it shares with connections. On few cores this saves a context switch for every
 * input and output, but a long replica iteration delays that loop's connections.
 */
public final class SharedThread implements ReplicaExecutor {
    /** How long consecutive iterations may keep the event loop from its sockets and timers. */
    static final long YIELD_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ScheduledExecutorService thread;

    private volatile long lastYieldNanos = System.nanoTime();

    /** Written by the threads that start and stop the peer; null while there are no ticks. */
    private volatile @Nullable Ticks ticks;

    /**
     * Wraps an existing thread.
     *
     * @param thread runs one task at a time, in order, and outlives the replica
     */
    public SharedThread(ScheduledExecutorService thread) {
        this.thread = thread;
    }

    @Override
    public void start() {
        // The shared thread is already running.
    }

    /**
     * Netty runs queued tasks for a second or more before it polls its sockets, so a replica with a backlog would miss
     * its pings. A scheduled task waits for the next poll, even with no delay.
     */
    @Override
    public void execute(Runnable iteration) {
        long now = System.nanoTime();
        if (now - lastYieldNanos < YIELD_INTERVAL_NANOS) {
            thread.execute(iteration);
        } else {
            lastYieldNanos = now;
            var unused = thread.schedule(iteration, 0, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void startTicks(Duration tickTime, Runnable tick) {
        Ticks started = new Ticks(tickTime.toNanos(), tick, System::nanoTime);
        ticks = started;
        thread.execute(() -> tickAndWait(started));
    }

    private void tickAndWait(Ticks started) {
        if (ticks == started) {
            var unused = thread.schedule(() -> tickAndWait(started), started.tickWhenDue(), TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void stopTicks() {
        ticks = null;
    }

    @Override
    public CompletableFuture<Void> stop() {
        return CompletableFuture.runAsync(() -> {}, thread);
    }
}
