package io.fluxkeeper.server.front;

import io.fluxkeeper.core.memory.FairShare;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The memory budget for the pending requests of all connections, measured by {@link RequestCost}. Used by all event
 * loops.
 *
 * <p>Each connection has a small private allowance, which {@link Admission} counts as part of the connection's memory.
 * A client that sends one small request at a time stays within its allowance, so it is never rejected and never touches
 * shared state. A connection that needs more borrows from the shared budget according to {@link FairShare}. A
 * connection that has already borrowed a lot may borrow more only if its new total does not exceed the memory that
 * remains free.
 */
public final class RequestBudget {
    /** The memory that each connection may use without borrowing. It is enough for one request of 1 KiB. */
    public static final int ALLOWANCE_BYTES = 1_536;

    /**
     * How long a client may go without reading responses before its connection counts as stalled. A stalled connection
     * is closed only if it holds much of the budget while requests are being rejected for lack of memory.
     */
    static final Duration STALL = Duration.ofSeconds(20);

    /**
     * While most of the budget is free, connections borrow in chunks of this size, to save an atomic operation per
     * request.
     */
    private static final int CHUNK_BYTES = 8 << 10;

    private static final long SWEEP_NANOS = Duration.ofSeconds(1).toNanos();

    private final long max;
    private final LongSupplier nanoTime;
    private final AtomicLong borrowed = new AtomicLong();
    private final Set<ConnectionShare> open = ConcurrentHashMap.newKeySet();
    private final AtomicLong sweptNanos;

    public RequestBudget(long max) {
        this(max, System::nanoTime);
    }

    RequestBudget(long max, LongSupplier nanoTime) {
        this.max = max;
        this.nanoTime = nanoTime;
        this.sweptNanos = new AtomicLong(nanoTime.getAsLong() - SWEEP_NANOS);
    }

    /** The total bytes that connections have borrowed from the shared budget. */
    public long counted() {
        return borrowed.get();
    }

    /** Creates a new connection's share of the budget. */
    public ConnectionShare open(OutputMeter output) {
        ConnectionShare account = new ConnectionShare(output);
        open.add(account);
        return account;
    }

    /**
     * Caps the charge for a request at five eighths of the budget. Without the cap, a request larger than the whole
     * budget could never be admitted. A capped request is admitted only while at most a quarter of the budget is in
     * use. So at most one capped request is pending, and the last eighth stays free for connections that borrow little.
     */
    private long capped(long cost) {
        return Math.min(cost, ALLOWANCE_BYTES + max / 8 * 5);
    }

    private boolean admits(long used, long held, long wanted) {
        boolean small = held <= Math.max(FairShare.reserveEligibleMax(max), CHUNK_BYTES);
        return FairShare.admits(max, used, held, wanted) && (small || held + wanted <= max - used - wanted);
    }

    /**
     * Among the connections whose clients have stopped reading, closes the one that has borrowed the most. Its requests
     * may be waiting for the client to read earlier responses, and would otherwise hold their memory forever. Runs only
     * while requests are being rejected, at most once a second.
     */
    private void closeStalledBorrower() {
        long now = nanoTime.getAsLong();
        long before = sweptNanos.get();
        if (now - before < SWEEP_NANOS || !sweptNanos.compareAndSet(before, now)) {
            return;
        }
        List<ConnectionShare> stalled =
                open.stream().filter(ConnectionShare::isStalled).toList();
        if (stalled.stream().mapToLong(each -> each.credit).sum() >= max / 4) {
            stalled.stream().max(Comparator.comparingLong(each -> each.credit)).ifPresent(ConnectionShare::evict);
        }
    }

    /** One connection's share of the budget. Confined to its event loop. */
    public final class ConnectionShare {
        private final OutputMeter output;

        /** The estimated memory of the connection's pending requests, in bytes. */
        private long held;

        /**
         * The part of {@link #held} that stays charged when the connection closes, because the replica still executes
         * those requests.
         */
        private long heldAfterClose;

        /** The bytes borrowed from the budget. Also read by {@link RequestBudget#closeStalledBorrower}. */
        private volatile long credit;

        private boolean closed;

        private ConnectionShare(OutputMeter output) {
            this.output = output;
        }

        /**
         * Charges a request to the budget.
         *
         * @param outlives whether the replica executes the request even if its connection ends
         * @return false if the budget is exhausted or the connection is closed
         */
        public boolean tryAcquire(long cost, boolean outlives) {
            long size = capped(cost);
            long missing = held + size - ALLOWANCE_BYTES - credit;
            if (closed || (missing > 0 && !borrow(missing))) {
                return false;
            }
            held += size;
            heldAfterClose += outlives ? size : 0;
            return true;
        }

        /**
         * Like {@link #tryAcquire}, but fails earlier, so that a quarter of the budget stays free. Use this for a
         * connection that can wait and retry. The free quarter is for other connections, whose clients would get an
         * error.
         */
        public boolean tryAcquireLowPriority(long cost) {
            long needed = held + capped(cost) - ALLOWANCE_BYTES;
            if (needed > credit && needed > FairShare.reserveEligibleMax(max) && borrowed.get() >= max - max / 4) {
                closeStalledBorrower();
                return false;
            }
            return tryAcquire(cost, false);
        }

        private boolean borrow(long missing) {
            while (true) {
                long used = borrowed.get();
                if (!admits(used, credit, missing)) {
                    if (credit <= FairShare.reserveEligibleMax(max)) {
                        closeStalledBorrower();
                    }
                    return false;
                }
                long wanted = missing < CHUNK_BYTES && used + CHUNK_BYTES <= max / 4 ? CHUNK_BYTES : missing;
                if (borrowed.compareAndSet(used, used + wanted)) {
                    setCredit(credit + wanted);
                    return true;
                }
            }
        }

        /** Releases the cost of a request that has been answered or did not reach the replica. */
        public void release(long cost, boolean outlives) {
            if (closed && !outlives) {
                return; // close() has already accounted for this request
            }
            long size = capped(cost);
            held -= size;
            heldAfterClose -= outlives ? size : 0;
            long needed = Math.max(0, held - ALLOWANCE_BYTES);
            long spare = credit - needed;
            if (spare > 0 && (needed == 0 || spare > 2 * CHUNK_BYTES)) {
                setCredit(needed);
                borrowed.addAndGet(-spare);
            }
        }

        private void setCredit(long bytes) {
            credit = bytes;
        }

        /**
         * Closes this connection's share of the budget. The replica drops the requests of a closed connection without
         * answering them, except for writes with a cxid.
         *
         * @return an action that releases the memory of the dropped requests; run it once, on any thread, after the
         *     replica has dropped them
         */
        public Runnable close() {
            closed = true;
            open.remove(this);
            held = heldAfterClose;
            long dropped = credit - Math.max(0, held - ALLOWANCE_BYTES);
            setCredit(credit - dropped);
            return () -> borrowed.addAndGet(-dropped);
        }

        private boolean isStalled() {
            return credit > FairShare.reserveEligibleMax(max) && output.isStalledFor(STALL);
        }

        private void evict() {
            open.remove(this);
            output.evict(
                    "the client does not read its replies, and other clients need the memory that its requests hold");
        }
    }
}
