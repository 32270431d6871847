package io.fluxkeeper.server.front;

import io.fluxkeeper.link.LogRateLimit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * A rate-limited log for events that clients can cause at will. Writes a few messages per minute, and reports how many
 * were suppressed. Thread-safe.
 */
public final class ThrottledLog {
    static final int LINES_PER_MINUTE = 20;

    private final Logger log;
    private final Level level;
    private final LogRateLimit limit;

    public ThrottledLog(Logger log, Level level) {
        this(log, level, System::nanoTime);
    }

    ThrottledLog(Logger log, Level level, LongSupplier nanoTime) {
        this.log = log;
        this.level = level;
        this.limit = new LogRateLimit(LINES_PER_MINUTE, nanoTime);
    }

    public void log(String message) {
        long skipped = limit.admit();
        if (skipped == 0) {
            log.atLevel(level).log("{}", message);
        } else if (skipped > 0) {
            log.atLevel(level).log("{} ({} similar messages were suppressed)", message, skipped);
        }
    }
}
