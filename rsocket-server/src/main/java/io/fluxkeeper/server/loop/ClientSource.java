package io.fluxkeeper.server.loop;

import java.util.concurrent.atomic.AtomicInteger;

/** Identifies one connection to the mailbox. Its inputs keep their order, and take turns with those of other connections. */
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

    /** Its inputs in the mailbox. On the connection's event loop. */
    int waiting() {
        return added - taken.get();
    }
}
