package io.fluxkeeper.core.consensus.everyorder;

/**
 * The configurations that a peer knows of. A change is encoded as a number from the epoch of the leader that started
 * it, its sequence number in that epoch and its target set, so newer changes have higher numbers; 0 is the initial
 * configuration.
 *
 * @param settled the newest change known to be committed
 * @param begun bit set of the newer changes that may have been started
 */
record KnownConfigs(int settled, long begun) {
    static final KnownConfigs FIRST = new KnownConfigs(0, 0);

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
    KnownConfigs and(KnownConfigs other) {
        int newest = Math.max(settled, other.settled);
        return new KnownConfigs(newest, (begun | other.begun) & -2L << newest);
    }

    KnownConfigs begin(int change) {
        return new KnownConfigs(settled, begun | 1L << change);
    }

    KnownConfigs settleNewest() {
        return new KnownConfigs(newestBegun(), 0);
    }

    int newestBegun() {
        return Long.SIZE - 1 - Long.numberOfLeadingZeros(begun);
    }
}
