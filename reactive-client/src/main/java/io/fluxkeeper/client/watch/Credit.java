package io.fluxkeeper.client.watch;

/**
 * Flow control for a watch: tracks how many items the peer may send. Every item costs one credit, including those the
 * subscriber never sees (the start marker, bookmarks and duplicates). The client therefore requests slightly more than
 * the subscriber's demand and buffers the surplus.
 *
 * <p>Invariant: outstanding + buffered is at most demand + {@link #HIDDEN_ITEMS}, and never above
 * {@link #OUTSTANDING_MAX} + {@link #HIDDEN_ITEMS}.
 */
final class Credit {
    /**
     * The number of items requested beyond the subscriber's demand. The extra credit pays for the start marker and one
     * bookmark, which the subscriber never sees. The peer may send events with that credit instead, so the event buffer
     * must have room for them.
     */
    static final int HIDDEN_ITEMS = 2;

    /** Maximum outstanding credit, regardless of the subscriber's demand. */
    static final int OUTSTANDING_MAX = 256;

    private int outstanding;

    /** Resets the credit for a new stream. */
    void reset() {
        outstanding = 0;
    }

    void arrived() {
        outstanding--;
    }

    /**
     * Returns how many items to request now, or 0. Credit is replenished once half of it is used, to avoid one frame
     * per item.
     *
     * @param demand the subscriber's unfulfilled demand
     * @param buffered the number of events waiting for demand
     */
    int replenish(long demand, int buffered) {
        long wanted = Math.min(demand, OUTSTANDING_MAX) + HIDDEN_ITEMS - buffered;
        long missing = wanted - outstanding;
        if (missing <= 0 || outstanding > wanted / 2) {
            return 0;
        }
        outstanding += (int) missing;
        return (int) missing;
    }
}
