package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;

/**
 * Decides which idle watches get a bookmark, an item that only reports a stream's position. Any write makes every idle watch due, so
 * without a limit, a trickle of writes would keep a peer with many watches busy. The watches therefore take turns. Turns go by
 * subscription id, so the limits hold on average, not in every interval.
 */
final class BookmarkSchedule {
    /** The most bookmarks that one connection gets per interval. */
    private static final int PER_CONNECTION_MAX = 1_000;

    /** The connections share this many bookmarks per interval equally, and each gets at least one. */
    private static final int PER_PEER_MAX = 5_000;

    /**
     * A watch that has fallen out of the newest quarter of the change log is limited only per connection. It would otherwise risk
     * falling out of the whole log, and could then not resume.
     */
    private static final int RECENT_DIVISOR = 4;

    private final int intervalTicks;
    private int share = PER_CONNECTION_MAX;
    private Zxid recentAfter = Zxid.ZERO;

    BookmarkSchedule(int intervalTicks) {
        this.intervalTicks = intervalTicks;
    }

    /** Divides the peer's bookmarks among its connections, once per interval. */
    void tick(long tick, int connections, ChangeLog log) {
        if (tick % intervalTicks == 0) {
            share = Math.max(1, Math.min(PER_CONNECTION_MAX, PER_PEER_MAX / Math.max(1, connections)));
            recentAfter = share == PER_CONNECTION_MAX ? Zxid.ZERO : log.lastBeforeNewestPart(RECENT_DIVISOR);
        }
    }

    /** Whether it is the subscription's turn in the interval of this tick. */
    boolean isDue(Subscription subscription, long tick) {
        int allowed = recentAfter.isAfter(subscription.lastSent) ? PER_CONNECTION_MAX : share;
        int rounds = 1 + (subscription.connection.subscriptions.size() - 1) / allowed;
        return (tick + subscription.id) / intervalTicks % rounds == 0;
    }
}
