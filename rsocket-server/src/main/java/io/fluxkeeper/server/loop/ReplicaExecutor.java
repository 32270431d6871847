package io.fluxkeeper.server.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Runs the tasks of a {@link ReplicaLoop} one at a time. Each task sees the memory writes of earlier tasks. The
 * executor also generates the loop's ticks. A separate timer thread would have to wake up for every tick, and that
 * wake-up would be most of the tick's cost on an idle peer.
 */
public interface ReplicaExecutor extends Executor {
    /** Starts the executor. Must be called before the first task. */
    void start();

    /**
     * Calls {@code tick} between tasks, once per tick time. Ticks missed during a pause are skipped. Call only once.
     */
    void startTicks(Duration tickTime, Runnable tick);

    /** Stops the ticks. One that is already due may still fire. */
    void stopTicks();

    /**
     * Stops the executor. A task that is already scheduled may still run.
     *
     * @return a future that completes when no task is running
     */
    CompletableFuture<Void> stop();
}
