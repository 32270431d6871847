package io.fluxkeeper.core.memory;

/**
 * The admission rule for every budget that clients share. Any client may use the first 87.5% of a budget. The remaining
 * 12.5% is reserved for clients that use little, so that a greedy client cannot starve the others.
 *
 * <p>The unit of a budget may be bytes or items. The caller keeps the counters.
 */
public final class FairShare {

    /** One eighth of each budget is reserved for clients that use little of it. */
    private static final int RESERVE_DIVISOR = 8;

    /** The number of clients that the reserved part of a budget can serve if each uses {@link #reserveEligibleMax}. */
    private static final int RESERVE_CLIENTS = 128;

    private FairShare() {}

    /**
     * Whether a client may take more of a budget.
     *
     * @param budget the size of the budget
     * @param used how much all clients hold
     * @param held how much of that this client holds
     * @param wanted how much more this client asks for
     */
    public static boolean admits(long budget, long used, long held, long wanted) {
        long after = used + wanted;
        return after <= unreserved(budget) || (after <= budget && held + wanted <= reserveEligibleMax(budget));
    }

    /** The part of a budget that any client may take. */
    public static long unreserved(long budget) {
        return budget - budget / RESERVE_DIVISOR;
    }

    /** The size of a budget whose {@link #unreserved} part is this large. */
    static long withReserve(long unreserved) {
        return unreserved + unreserved / (RESERVE_DIVISOR - 1);
    }

    /** Returns the most that a client may hold and still use the reserved part of the budget. */
    public static long reserveEligibleMax(long budget) {
        return Math.max(1, budget / RESERVE_DIVISOR / RESERVE_CLIENTS);
    }
}
