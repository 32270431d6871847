package io.fluxkeeper.server.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Runs a {@link ReplicaLoop} one task at a time, with each task seeing the effects of earlier ones. It also generates
 * the loop's ticks, because waking a separate timer thread would be most of an idle peer's cost per tick.
 */
public interface ReplicaExecutor extends Executor {
    /** Must be called before the first task. */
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
