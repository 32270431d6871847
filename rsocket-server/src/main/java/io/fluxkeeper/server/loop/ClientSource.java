package io.fluxkeeper.server.loop;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Identifies one client connection to the mailbox. The mailbox keeps each connection's inputs in order, and serves
 * connections round-robin under load.
 */
public final class ClientSource {
    // Two counters are used instead of one, so that each has a single writer. That saves two atomic operations per
    // request.
    private int added;
    private final AtomicInteger taken = new AtomicInteger();

    /** Counts an input added to the mailbox. Called on the connection's event loop. */
    void added() {
        added++;
    }

    /** Counts an input removed from the mailbox. Called on the replica thread. */
    void taken() {
        taken.lazySet(taken.getPlain() + 1);
    }

    /** The number of this connection's inputs in the mailbox. Call on the connection's event loop. */
    int waiting() {
        return added - taken.get();
    }
}
