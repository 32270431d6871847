package io.fluxkeeper.server.loop;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread that runs its work in a loop and parks when idle. It is never interrupted, because an interrupt would close
 * the file channel that it writes to. It does not spin: on few cores, spinning takes CPU time from the threads that it
 * is waiting for.
 */
public final class WorkerThread {
    /** Returned by an iteration to park the thread until it is woken. */
    public static final long UNTIL_WOKEN = Long.MAX_VALUE;

    private static final int RUNNING = 0;
    private static final int PARKED = 1;
    private static final int WOKEN = 2;

    private final Thread thread;
    private final Work work;
    private final PeerFailure failure;
    /** One of RUNNING, PARKED and WOKEN. The worker sets RUNNING and PARKED; a thread that wakes it sets WOKEN. */
    private final AtomicInteger state = new AtomicInteger(RUNNING);

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** Whether {@link #stop} has been called. */
    private volatile boolean stopping;

    public WorkerThread(String name, Work work, PeerFailure failure) {
        this.work = work;
        this.failure = failure;
        thread = new Thread(this::run, name);
        thread.setDaemon(true);
    }

    public void start() {
        thread.start();
    }

    /** Signals that there is work to do. Thread-safe, and cheap while the thread is awake. */
    public void wake() {
        if (state.get() != WOKEN && state.getAndSet(WOKEN) == PARKED) {
            LockSupport.unpark(thread);
        }
    }

    /** Asks the thread to stop. It runs at least one more iteration, and then {@link Work#end}. */
    public void stop() {
        stopping = true;
        wake();
    }

    /** Completes when the thread has finished or failed. Never completes exceptionally. */
    public CompletableFuture<Void> ended() {
        return ended;
    }

    private void run() {
        try {
            boolean last;
            do {
                // Set the state before reading the stopping flag, or a wake-up from stop() could be lost.
                state.set(RUNNING);
                last = stopping;
                long parkNanos = work.runOnce();
                if (!last && parkNanos > 0) {
                    park(parkNanos);
                }
            } while (!last);
        } catch (Throwable broken) { // any failure is fatal to this part of the peer
            failure.failed(thread.getName(), broken);
        } finally {
            try {
                work.end();
            } catch (Throwable broken) {
                failure.failed(thread.getName(), broken);
            } finally {
                ended.complete(null);
            }
        }
    }

    private void park(long nanos) {
        if (!state.compareAndSet(RUNNING, PARKED)) {
            return;
        }
        long start = System.nanoTime();
        long left = nanos;
        while (left > 0 && state.get() == PARKED) {
            LockSupport.parkNanos(this, left);
            left = nanos - (System.nanoTime() - start);
        }
    }

    /** The thread's work. Both methods run on that thread. */
    public interface Work {
        /**
         * Does the pending work.
         *
         * @return the nanoseconds to park unless woken, or 0 to run again immediately
         */
        long runOnce() throws Exception;

        /** Cleans up when the thread ends, even after a failure. */
        default void end() throws Exception {}
    }
}
