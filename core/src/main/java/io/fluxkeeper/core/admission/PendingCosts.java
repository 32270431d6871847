package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.admission.Verdict.Cost;

/** The sum of the costs of this peer's writes that are admitted and not yet answered. */
final class PendingCosts {
    long treeBytes;
    long excessBytes;
    long ephemerals;
    long replyBytes;

    /**
     * The highest heap cost per ephemeral child ({@link Cost#perEphemeralChild}) among admitted writes. The value does
     * not drop when one write is answered; it is reset to 0 once no pending write has such a cost.
     */
    long perEphemeralChild;

    private int withLongAcls;

    /** @param sign 1 when the write is admitted, -1 when it is answered */
    void add(Cost cost, int sign) {
        treeBytes += sign * cost.treeBytes();
        excessBytes += sign * cost.excessBytes();
        ephemerals += sign * cost.ephemerals();
        replyBytes += sign * cost.replyBytes();
        if (cost.perEphemeralChild() > 0) {
            withLongAcls += sign;
            perEphemeralChild = withLongAcls == 0 ? 0 : Math.max(perEphemeralChild, cost.perEphemeralChild());
        }
    }
}
