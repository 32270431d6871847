package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.admission.Verdict.Cost;

/** The total cost of the pending writes, which this peer has admitted but not yet answered. */
final class PendingCosts {
    long treeBytes;
    long excessBytes;
    long ephemerals;
    long purgedCharacters;

    /**
     * The highest {@link Cost#perEphemeralChild} among admitted writes. This maximum is not recomputed when a write is
     * answered. It is reset to 0 only when no pending write has a nonzero value.
     */
    long perEphemeralChild;

    private int withLongAcls;

    /** @param sign 1 when the write is admitted, -1 when it is answered */
    void add(Cost cost, int sign) {
        treeBytes += sign * cost.treeBytes();
        excessBytes += sign * cost.excessBytes();
        ephemerals += sign * cost.ephemerals();
        purgedCharacters += (long) sign * cost.purgedCharacters();
        if (cost.perEphemeralChild() > 0) {
            withLongAcls += sign;
            perEphemeralChild = withLongAcls == 0 ? 0 : Math.max(perEphemeralChild, cost.perEphemeralChild());
        }
    }
}
