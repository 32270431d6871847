package io.fluxkeeper.server.tls;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Repeats a check on a background thread, because event loops must not block on file reads. */
final class PeriodicCheck implements AutoCloseable {
    private final Thread thread;
    private volatile boolean closed;

    PeriodicCheck(Duration interval, Runnable check) {
        this.thread = new Thread(() -> repeat(interval, check), "fluxkeeper-tls");
        thread.setDaemon(true);
        thread.start();
    }

    private void repeat(Duration interval, Runnable check) {
        while (!closed) {
            LockSupport.parkNanos(interval.toNanos());
            if (!closed) {
                check.run();
            }
        }
    }

    /**
     * Stops the thread. This method runs on event loops and must not take a lock, which is why the class uses a plain
     * thread instead of an executor.
     */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
