package io.fluxkeeper.client.connection;

import java.time.Duration;
import reactor.core.Disposable;

/** A client's clock and timers. Tests substitute one that they advance manually. */
public interface Timer {
    /** Monotonic time in nanoseconds, from an arbitrary origin. */
    long nanos();

    /** Runs the task once after the delay, on any thread. Disposing of the result cancels the task. */
    Disposable schedule(Duration delay, Runnable task);
}
