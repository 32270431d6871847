package io.fluxkeeper.server.front;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.netty.util.internal.PlatformDependent;
import java.net.SocketAddress;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The last-resort limit on output that clients have not read, across all connections. Large responses and watch items
 * stay well below this limit, because the replica produces them only as fast as clients read. Errors, small responses
 * and keep-alives have no such back-pressure, so they can pile up. When the limit is reached, this class closes the
 * connection whose client has gone longest without reading. Used by all event loops.
 */
public final class UnreadResponses {
    /**
     * A connection's backlog is rounded down to a multiple of this size. A client that reads promptly then has a
     * backlog of zero, so its connection never updates the shared counter.
     */
    private static final int STEP_BYTES = 4 << 10;

    private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(UnreadResponses.class), Level.WARN);
    private final long max;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong evictions = new AtomicLong();

    /** A logical clock that timestamps each connection's last observed read progress. */
    private final AtomicLong sequence = new AtomicLong();

    private final Set<Account> backlogged = ConcurrentHashMap.newKeySet();

    public UnreadResponses(long max) {
        this.max = max;
    }

    /** Creates an instance whose limit is a quarter of direct memory, where responses are queued. */
    static UnreadResponses ofThisJvm() {
        long memory = Math.min(
                PlatformDependent.maxDirectMemory(), MemoryBudgets.ofThisJvm().heap());
        return new UnreadResponses(Math.max(32 << 20, memory / 4));
    }

    public long counted() {
        return bytes.get();
    }

    /** The number of connections that were closed because their clients read too slowly, for any budget. */
    public long evictions() {
        return evictions.get();
    }

    /**
     * Closes connections until the total backlog is within the limit. If only one connection has a backlog, it stays
     * open, because the per-connection limits already bound its memory.
     */
    private synchronized void evictUntilWithinLimit() {
        while (bytes.get() > max && backlogged.size() > 1) {
            backlogged.stream()
                    .min(Comparator.comparingLong(account -> account.lastRead))
                    .ifPresent(Account::evictForTotal);
        }
    }

    /** One connection's part of the total. Only its event loop charges it, but any may close it. */
    final class Account {
        private final Consumer<String> evict;
        private final @Nullable SocketAddress client;
        private volatile long charged;
        private volatile long lastRead;
        private boolean closed;

        Account(Consumer<String> evict, @Nullable SocketAddress client) {
            this.evict = evict;
            this.client = client;
        }

        void progressed() {
            lastRead = sequence.incrementAndGet();
        }

        void charge(long backlog) {
            long before = charged;
            long now = backlog / STEP_BYTES * STEP_BYTES;
            if (now != before) {
                set(now);
            }
            if (now > before && bytes.get() > max) {
                evictUntilWithinLimit();
            }
        }

        private synchronized void set(long now) {
            if (closed) {
                return;
            }
            bytes.addAndGet(now - charged);
            charged = now;
            if (now == 0) {
                backlogged.remove(this);
            } else {
                backlogged.add(this);
            }
        }

        synchronized void close() {
            set(0);
            closed = true;
        }

        void evicted(String reason) {
            log.log("Closing the connection of " + client + ": " + reason
                    + ". The client must read its responses faster, or request less at a time");
            evictions.incrementAndGet();
            close();
        }

        private void evictForTotal() {
            evict.accept("the client has not read " + charged
                    + " bytes, and the unread responses of all clients exceed " + max + " bytes");
        }
    }
}
