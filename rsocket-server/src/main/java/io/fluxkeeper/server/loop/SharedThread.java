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
    /** How long the replica may run without letting the event loop poll its sockets and run its timers. */
    static final long YIELD_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ScheduledExecutorService thread;

    private volatile long lastYieldNanos = System.nanoTime();

    /** The tick schedule, or null while ticks are off. Written by the threads that start and stop the peer. */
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
     * Queues an iteration, and periodically lets the event loop poll its sockets first. Netty otherwise runs queued
     * tasks for a second or more without polling, so a busy replica would miss pings. To yield, this method schedules
     * the iteration with zero delay, because a scheduled task waits for the next poll.
     */
    @Override
    public void execute(Runnable iteration) {
        long now = System.nanoTime();
        if (now - lastYieldNanos < YIELD_INTERVAL_NANOS) {
            thread.execute(iteration);
        } else {
            lastYieldNanos = now;
            var _ = thread.schedule(iteration, 0, TimeUnit.NANOSECONDS);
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
            var _ = thread.schedule(() -> tickAndWait(started), started.tickWhenDue(), TimeUnit.NANOSECONDS);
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
