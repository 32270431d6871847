package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.protocol.ErrorCode;

/** The result of admission control. */
public sealed interface Verdict {

    /**
     * The write is admitted, and holds these amounts of the budgets until it is answered.
     *
     * @param treeBytes growth of the tree
     * @param excessBytes the part of that growth that counts against quotas
     * @param ephemerals new ephemeral znodes
     * @param perEphemeralChild see {@link io.fluxkeeper.core.tree.TreeGrowth#perEphemeralChild}
     * @param replyBytes the size of the recorded reply, if it is large and cannot be evicted
     * @param fromReserve whether the write draws on the reserve of a full tree
     */
    record Cost(
            long treeBytes,
            long excessBytes,
            long ephemerals,
            long perEphemeralChild,
            long replyBytes,
            boolean fromReserve)
            implements Verdict {
        public static final Cost NONE = new Cost(0, 0, 0, 0, 0, false);

        /** The cost of opening a session; compared by identity. */
        static final Cost NEW_SESSION = new Cost(0, 0, 0, 0, 0, false);
    }

    /**
     * The request is rejected.
     *
     * @param path the offending path; empty if the rejection concerns no single path
     */
    record Rejection(ErrorCode code, String path, String message) implements Verdict {

        /** Whether the client may retry. If not, a sequenced write still consumes its cxid. */
        public boolean isTemporary() {
            return code.next() == ErrorCode.Next.RETRY_LATER;
        }
    }
}
