package io.fluxkeeper.server.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A dedicated thread that runs one {@link ReplicaLoop}. */
public final class ReplicaThread implements ReplicaExecutor {
    /** The loop's next iteration; at most one is pending. Set by the thread that wakes the loop. */
    private final AtomicReference<@Nullable Runnable> next = new AtomicReference<>();

    private final WorkerThread thread;
    /** The tick schedule, or null while ticks are off. Written by the threads that start and stop the peer. */
    private volatile @Nullable Ticks ticks;

    public ReplicaThread(PeerFailure failure) {
        thread = new WorkerThread("fluxkeeper-replica", this::runOnce, failure);
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public void execute(Runnable iteration) {
        next.set(iteration);
        thread.wake();
    }

    @Override
    public void startTicks(Duration tickTime, Runnable tick) {
        ticks = new Ticks(tickTime.toNanos(), tick, System::nanoTime);
        thread.wake();
    }

    @Override
    public void stopTicks() {
        ticks = null;
    }

    @Override
    public CompletableFuture<Void> stop() {
        thread.stop();
        return thread.ended();
    }

    private long runOnce() {
        Ticks started = ticks;
        long untilTickNanos = started == null ? WorkerThread.UNTIL_WOKEN : started.tickWhenDue();
        Runnable iteration = next.getAndSet(null);
        if (iteration == null) {
            return untilTickNanos;
        }
        iteration.run();
        return 0;
    }
}
