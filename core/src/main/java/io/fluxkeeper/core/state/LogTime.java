package io.fluxkeeper.core.state;

import io.fluxkeeper.core.SemanticsVersion;

/**
 * Computes transaction timestamps from the leader's clock. Timestamps do not follow a small step back. If the clock is
 * far behind the log, an earlier clock is assumed to have been wrong, and timestamps follow the current one.
 */
public final class LogTime {
    /** How far the leader's clock may be behind the log before the log's time is considered wrong. */
    public static final long BEHIND_MILLIS_MAX = 60_000;

    private LogTime() {}

    /**
     * Returns the timestamp of the next transaction.
     *
     * @param last the timestamp of the previous transaction
     * @param clock the leader's clock
     * @param semanticsVersion the current version; before {@link SemanticsVersion#TIME_FOLLOWS_CLOCK}, timestamps never
     *     decrease
     */
    public static long next(long last, long clock, int semanticsVersion) {
        boolean wasAhead = semanticsVersion >= SemanticsVersion.TIME_FOLLOWS_CLOCK && last - clock > BEHIND_MILLIS_MAX;
        return wasAhead ? clock : Math.max(last, clock);
    }
}
