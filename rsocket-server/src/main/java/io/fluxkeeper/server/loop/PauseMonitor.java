package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures the share of time for which the whole process is paused, by observing how late a sleeping thread wakes up.
 * The operating system wakes a sleeping thread promptly even when the other threads are busy, so a late wake-up means
 * that the process was stopped or throttled. Counting missed ticks would not work, because a fully loaded peer also
 * misses ticks.
 */
public final class PauseMonitor implements WorkerThread.Work {

    /**
     * After a late wake-up, the monitor switches to this short sleep to measure pauses more precisely. It normally
     * sleeps longer, because waking up 50 times a second costs a busy peer one percent of its CPU time.
     */
    private static final long SHORT_SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long LONG_SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(330);

    /** The smallest wake-up delay that counts as a pause. Shorter delays are ordinary scheduling latency. */
    private static final long LATE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Mailbox mailbox;
    private final LongSupplier nanoTime;
    private long windowStart;
    private long lastWakeUp;
    private long sleepNanos = LONG_SLEEP_NANOS;
    private long pausedNanos;
    private boolean wasNotable;

    PauseMonitor(Mailbox mailbox, LongSupplier nanoTime) {
        this.mailbox = mailbox;
        this.nanoTime = nanoTime;
        windowStart = nanoTime.getAsLong();
        lastWakeUp = windowStart;
    }

    /** Starts a monitor on a new thread, which the caller must stop. */
    public static WorkerThread start(Mailbox mailbox, PeerFailure failure) {
        WorkerThread thread =
                new WorkerThread("fluxkeeper-pauses", new PauseMonitor(mailbox, System::nanoTime), failure);
        thread.start();
        return thread;
    }

    @Override
    public long runOnce() {
        long now = nanoTime.getAsLong();
        long elapsed = now - lastWakeUp;
        lastWakeUp = now;
        if (elapsed >= sleepNanos + LATE_NANOS_MIN) {
            // The pause began at an unknown point during the sleep. For a short sleep, assume that it began halfway
            // through. For a long sleep, count only the time by which the wake-up was late.
            pausedNanos += elapsed - (sleepNanos == SHORT_SLEEP_NANOS ? sleepNanos / 2 : sleepNanos);
            sleepNanos = SHORT_SLEEP_NANOS;
        }
        if (now - windowStart >= WINDOW_NANOS) {
            report((int) (100 * pausedNanos / (now - windowStart)));
            sleepNanos = pausedNanos == 0 ? LONG_SLEEP_NANOS : SHORT_SLEEP_NANOS;
            windowStart = now;
            pausedNanos = 0;
        }
        return sleepNanos;
    }

    private void report(int percent) {
        boolean notable = percent >= Input.ProcessPaused.NOTABLE_PERCENT;
        if (notable || wasNotable) {
            mailbox.internal(new ReplicaInput.Consensus(new Input.ProcessPaused(percent)));
        }
        wasNotable = notable;
    }
}
