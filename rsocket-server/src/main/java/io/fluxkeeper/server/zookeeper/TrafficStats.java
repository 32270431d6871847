package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.Zxid;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Frame counts and response latencies. Each connection updates its own instance on its event loop. Any thread may read
 * the values.
 */
final class TrafficStats {
    private static final long MILLI = 1_000_000;

    /**
     * Describes the most recent response.
     *
     * @param atNanos when the response was sent, by {@link System#nanoTime}
     */
    record LastResponse(int operation, int xid, Zxid zxid, long tookNanos, long atNanos) {}

    private final AtomicLong received = new AtomicLong();
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong longest = new AtomicLong();
    private final AtomicLong shortest = new AtomicLong(Long.MAX_VALUE);
    private final AtomicReference<@Nullable LastResponse> last = new AtomicReference<>();

    void received() {
        add(received, 1);
    }

    /** Records a response, and returns the request's latency in nanoseconds. */
    long answered(PendingZooKeeperRequest request, Zxid applied) {
        long now = System.nanoTime();
        long took = now - request.startNanos();
        last.lazySet(new LastResponse(request.operation(), request.xid(), applied, took, now));
        sent(took);
        return took;
    }

    /**
     * Records the latency of a response. This method updates the sum of latencies last, and readers read the sum first.
     * A reader on another thread therefore never computes an average that is above the maximum.
     */
    void sent(long tookNanos) {
        if (tookNanos > longest.getPlain()) {
            longest.lazySet(tookNanos);
        }
        if (tookNanos < shortest.getPlain()) {
            shortest.lazySet(tookNanos);
        }
        add(sent, 1);
        add(nanos, tookNanos);
    }

    /** Adds to a counter. The update is not atomic, so only one thread at a time may write the counter. */
    private static void add(AtomicLong counter, long more) {
        counter.lazySet(counter.getPlain() + more);
    }

    /** Adds another instance's counts to this one. */
    synchronized void add(TrafficStats other) {
        nanos.addAndGet(other.nanos.get());
        sent.addAndGet(other.sent.get());
        received.addAndGet(other.received.get());
        longest.accumulateAndGet(other.longest.get(), Math::max);
        shortest.accumulateAndGet(other.shortest.get(), Math::min);
    }

    /** Resets the counts. Only the thread that updates them may call this. */
    synchronized void clear() {
        nanos.set(0);
        sent.set(0);
        received.set(0);
        longest.set(0);
        shortest.set(Long.MAX_VALUE);
    }

    /** Returns a copy that also counts the earlier traffic. */
    TrafficStats plus(TrafficStats earlier) {
        TrafficStats sum = new TrafficStats();
        sum.add(this);
        sum.add(earlier);
        sum.last.set(last.get());
        return sum;
    }

    /** The last response, or null if there has been none. */
    @Nullable LastResponse last() {
        return last.get();
    }

    long receivedCount() {
        return received.get();
    }

    long sentCount() {
        return sent.get();
    }

    /**
     * The shortest latency, rounded down. {@link #maxMillis} rounds up, so the unrounded average always lies between
     * the two.
     */
    long minMillis() {
        long least = shortest.get();
        return least == Long.MAX_VALUE ? 0 : least / MILLI;
    }

    long maxMillis() {
        return (longest.get() + MILLI - 1) / MILLI;
    }

    double averageMillis() {
        double sum = nanos.get();
        long count = sent.get();
        return count == 0 ? 0 : sum / MILLI / count;
    }
}
