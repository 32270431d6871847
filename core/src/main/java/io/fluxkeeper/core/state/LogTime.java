package io.fluxkeeper.core.state;

import io.fluxkeeper.core.rules.Rule;

/**
 * Computes transaction timestamps from the leader's clock. If the clock is slightly behind the last timestamp, that
 * timestamp is reused, so time does not go backward. If the clock is far behind, the last timestamp is assumed to come
 * from a wrong clock, and timestamps jump back to the current clock.
 */
public final class LogTime {
    /**
     * If the leader's clock is more than this far behind the last logged timestamp, that timestamp is considered wrong.
     */
    public static final long BEHIND_MILLIS_MAX = 60_000;

    private LogTime() {}

    /**
     * Returns the timestamp of the next transaction.
     *
     * @param last the timestamp of the previous transaction
     * @param clock the leader's clock
     * @param semanticsVersion the current version; before {@link Rule#TIME_FOLLOWS_CLOCK}, timestamps never
     *     decrease
     */
    public static long next(long last, long clock, int semanticsVersion) {
        boolean wasAhead = Rule.TIME_FOLLOWS_CLOCK.holdsAt(semanticsVersion) && last - clock > BEHIND_MILLIS_MAX;
        return wasAhead ? clock : Math.max(last, clock);
    }
}
