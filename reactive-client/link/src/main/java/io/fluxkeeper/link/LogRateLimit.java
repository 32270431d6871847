package io.fluxkeeper.link;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Limits how many log lines of one kind are written per minute, and counts the suppressed lines. Thread-safe. */
public final class LogRateLimit {
    /** The result of {@link #admit} for a line that must not be written. */
    public static final long SUPPRESSED = -1;

    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

    private final int linesPerMinute;
    private final LongSupplier nanoTime;
    private long minuteBegan;
    private int logged;
    private long suppressed;

    public LogRateLimit(int linesPerMinute, LongSupplier nanoTime) {
        this.linesPerMinute = linesPerMinute;
        this.nanoTime = nanoTime;
        this.minuteBegan = nanoTime.getAsLong();
    }

    /**
     * Decides whether a line may be written now.
     *
     * @return {@link #SUPPRESSED} if not; otherwise the number of lines suppressed since the last written line
     */
    public synchronized long admit() {
        long now = nanoTime.getAsLong();
        if (now - minuteBegan >= MINUTE_NANOS) {
            minuteBegan = now;
            logged = 0;
        }
        if (logged == linesPerMinute) {
            suppressed++;
            return SUPPRESSED;
        }
        logged++;
        long skipped = suppressed;
        suppressed = 0;
        return skipped;
    }
}
