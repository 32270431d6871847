package io.fluxkeeper.core.memory;

import java.util.function.LongUnaryOperator;

/**
 * The heap budget for watches and {@code observe} streams, shared by all ports of a peer. A native-protocol watch is
 * charged to the budget on the connection's event loop, before the request reaches the replica. A ZooKeeper watch is
 * charged by the replica.
 */
public final class WatchBudget {
    /** How far {@link Account#tryOverdraw} may exceed the budget. */
    private static final long OVERDRAFT_BYTES = 1 << 20;

    private final long max;
    private final LongUnaryOperator addAndGet;
    private long usedByOneThread;

    /** Creates a budget for use by a single thread. */
    public WatchBudget(long max) {
        this.max = max;
        this.addAndGet = bytes -> usedByOneThread += bytes;
    }

    /** @param addAndGet atomically adds to the bytes in use, and returns the sum */
    public WatchBudget(long max, LongUnaryOperator addAndGet) {
        this.max = max;
        this.addAndGet = addAndGet;
    }

    public static WatchBudget ofDefaultSize() {
        return new WatchBudget(MemoryBudgets.ofThisJvm().watches());
    }

    /** The most that a budget of this size lends to the connections of ZooKeeper clients. */
    public static long loanMax(long budgetBytes) {
        return budgetBytes / 2;
    }

    public long max() {
        return max;
    }

    public long used() {
        return addAndGet.applyAsLong(0);
    }

    /** Whether at least half of the reserve for modest clients is unused. */
    public boolean hasSpareReserve() {
        return used() <= max - (max - FairShare.unreserved(max)) / 2;
    }

    /** The error message for a watch that exceeds the budget. */
    public String exhaustedMessage() {
        return "No memory for another watch: watches on this peer are at or near their limit of " + max
                + " bytes (limits.watchBytesMax). Cancel some watches, raise the limit, or try another peer";
    }

    /** Returns the heap size of the string's characters, in bytes. */
    public static long bytesOf(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return 2L * text.length();
            }
        }
        return text.length();
    }

    public Account newAccount() {
        return new Account();
    }

    /** One connection's share of the budget. Not thread-safe. */
    public final class Account {
        private long held;

        private Account() {}

        /** Charges the bytes to this connection. Returns false, and charges nothing, if the budget has no room. */
        public boolean tryCharge(long bytes) {
            return tryCharge(bytes, bytes);
        }

        /**
         * Charges a watch that shares memory with other watches.
         *
         * @param bytes the memory that the watch adds
         * @param bytesIfAlone the memory that the watch would take without the others. This decides whether the
         *     connection is a light user, because the others may go away
         */
        public boolean tryCharge(long bytes, long bytesIfAlone) {
            long before = addAndGet.applyAsLong(bytes) - bytes;
            if (!FairShare.admits(max, before, held + bytesIfAlone - bytes, bytes)) {
                long _ = addAndGet.applyAsLong(-bytes);
                return false;
            }
            held += bytesIfAlone;
            return true;
        }

        /** Like {@link #tryCharge(long)}, for a stream that ends with its first item. Such a stream also fits a full budget. */
        public boolean tryOverdraw(long bytes) {
            held += bytes;
            boolean fits = addAndGet.applyAsLong(bytes) - OVERDRAFT_BYTES <= max;
            if (!fits) {
                release(bytes);
            }
            return fits;
        }

        public void release(long bytes) {
            release(bytes, bytes);
        }

        /** Releases a watch that was charged with {@link #tryCharge(long, long)}. */
        public void release(long bytes, long bytesIfAlone) {
            held -= bytesIfAlone;
            long _ = addAndGet.applyAsLong(-bytes);
        }
    }
}
