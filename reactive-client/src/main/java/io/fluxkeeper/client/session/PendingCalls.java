package io.fluxkeeper.client.session;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the number of pending reads or writes. Incremented on any thread and decremented on the client's event loop.
 */
final class PendingCalls {
    private final int max;
    private final AtomicInteger count = new AtomicInteger();

    PendingCalls(int max) {
        this.max = max;
    }

    int max() {
        return max;
    }

    /** Counts one more pending call. Returns false, without counting it, if the limit is reached. */
    boolean add() {
        if (count.incrementAndGet() > max) {
            count.decrementAndGet();
            return false;
        }
        return true;
    }

    void remove() {
        count.decrementAndGet();
    }
}
