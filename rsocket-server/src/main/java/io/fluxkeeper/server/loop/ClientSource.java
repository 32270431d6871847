package io.fluxkeeper.server.loop;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Identifies one connection to the mailbox. Its inputs stay in order, and are served round-robin with those of other
 * connections.
 */
public final class ClientSource {
    // Each counter has one writer, which saves two atomic operations per request.
    private int added;
    private final AtomicInteger taken = new AtomicInteger();

    /** On the connection's event loop. */
    void added() {
        added++;
    }

    /** On the replica's thread. */
    void taken() {
        taken.lazySet(taken.getPlain() + 1);
    }

    /** The number of this connection's inputs in the mailbox. Call on the connection's event loop. */
    int waiting() {
        return added - taken.get();
    }
}
