package io.fluxkeeper.core.consensus.everyorder;

/**
 * The configurations that a peer knows of. A change is encoded as a number from the epoch of the leader that started
 * it, its sequence number in that epoch and its target set, so newer changes have higher numbers; 0 is the initial
 * configuration.
 *
 * @param settled the newest change known to be committed
 * @param begun bit set of the newer changes that may have been started
 */
record Memory(int settled, long begun) {
    static final Memory FIRST = new Memory(0, 0);

    static final int EPOCHS = 4;
    static final int NUMBERS = 4;
    static final int SETS = 4;

    static int change(int epoch, int number, int set) {
        return (epoch * NUMBERS + number) * SETS + set;
    }

    static int setOf(int change) {
        return change % SETS;
    }

    /** Merges two: the newer committed change, and every pending change that is newer still. */
    Memory and(Memory other) {
        int newest = Math.max(settled, other.settled);
        return new Memory(newest, (begun | other.begun) & -2L << newest);
    }

    Memory begin(int change) {
        return new Memory(settled, begun | 1L << change);
    }

    Memory settleNewest() {
        return new Memory(newestBegun(), 0);
    }

    int newestBegun() {
        return Long.SIZE - 1 - Long.numberOfLeadingZeros(begun);
    }
}
