package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.protocol.ErrorCode;

/** The result of admission control. */
public sealed interface Verdict {

    /**
     * The write is admitted. The following amounts are charged to the peer's budgets until the write is answered.
     *
     * @param treeBytes the heap that the write adds to the tree
     * @param excessBytes the part of {@code treeBytes} that is due to long paths and ACLs, and counts against quotas
     * @param ephemerals the number of ephemeral znodes that the write creates
     * @param perEphemeralChild the extra heap that each ephemeral child would take under the longest ACL in this write;
     *     see {@link io.fluxkeeper.core.tree.TreeGrowth#perEphemeralChild}
     * @param fromReserve whether the write uses the reserve of a full tree
     * @param purgedCharacters see {@link PurgeBudget#costOf}
     */
    record Cost(
            long treeBytes,
            long excessBytes,
            long ephemerals,
            long perEphemeralChild,

            boolean fromReserve,
            int purgedCharacters)
            implements Verdict {
        public static final Cost NONE = new Cost(0, 0, 0, 0, false, 0);

        /** Marks a request that opens a session. Its fields equal those of {@link #NONE}, so compare it with ==. */
        static final Cost NEW_SESSION = new Cost(0, 0, 0, 0, false, 0);
    }

    /**
     * The request is rejected.
     *
     * @param path the offending path; empty if the rejection concerns no single path
     */
    record Rejection(ErrorCode code, String path, String message) implements Verdict {

        /**
         * Whether the client may retry the request. If the rejection is permanent, a write in a session still consumes
         * its cxid.
         */
        public boolean isTemporary() {
            return code.next() == ErrorCode.Next.RETRY_LATER;
        }
    }
}
