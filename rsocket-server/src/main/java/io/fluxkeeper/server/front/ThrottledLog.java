package io.fluxkeeper.server.front;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** Logs events that clients can cause at will: a few per minute, and how many were left out. Thread-safe. */
public final class ThrottledLog {
    static final int LINES_PER_MINUTE = 20;
    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

    private final Logger log;
    private final Level level;
    private final LongSupplier nanoTime;
    private long minuteBegan;
    private int logged;
    private long suppressed;

    public ThrottledLog(Logger log, Level level) {
        this(log, level, System::nanoTime);
    }

    ThrottledLog(Logger log, Level level, LongSupplier nanoTime) {
        this.log = log;
        this.level = level;
        this.nanoTime = nanoTime;
        this.minuteBegan = nanoTime.getAsLong();
    }

    public void log(String message) {
        long skipped = admit();
        if (skipped == 0) {
            log.atLevel(level).log("{}", message);
        } else if (skipped > 0) {
            log.atLevel(level).log("{} ({} similar messages were suppressed)", message, skipped);
        }
    }

    /** @return how many lines were suppressed before this one; -1 to suppress it too */
    private synchronized long admit() {
        long now = nanoTime.getAsLong();
        if (now - minuteBegan >= MINUTE_NANOS) {
            minuteBegan = now;
            logged = 0;
        }
        if (logged == LINES_PER_MINUTE) {
            suppressed++;
            return -1;
        }
        logged++;
        long skipped = suppressed;
        suppressed = 0;
        return skipped;
    }
}
