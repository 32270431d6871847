package io.fluxkeeper.client.watch;

import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the warnings about one client's watches that have to be retried. A busy peer rejects thousands of watches at once, and a
 * log line for each would delay the heartbeats on the same event loop. Confined to that loop.
 */
final class RetryWarnings {
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final Consumer<String> log;
    private @Nullable Long loggedAtNanos;
    private long omitted;

    RetryWarnings(Consumer<String> log) {
        this.log = log;
    }

    /** Logs the failure, or only counts it if the previous warning is recent. */
    void report(String route, String reason, long nowNanos) {
        if (loggedAtNanos != null && nowNanos - loggedAtNanos < INTERVAL.toNanos()) {
            omitted++;
            return;
        }
        log.accept(route + " failed and will be retried: " + reason
                + (omitted == 0 ? "" : " (and " + omitted + " more since the previous warning)"));
        loggedAtNanos = nowNanos;
        omitted = 0;
    }
}
