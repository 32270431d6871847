package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.memory.MemoryBudgets;

/**
 * The fixed configuration of a replica.
 *
 * @param ensemble the configured peers
 * @param incarnation a number that changes each time this peer starts. A write accepted before a restart may be applied
 *     after it, and this number keeps that write's reply from going to the wrong client
 * @param tickMillis the length of a tick, used to convert session timeouts and flush intervals
 * @param bounds the limits on the replica's queues
 * @param version the software version, shown in the status
 * @param checkpoints when dirty rows are flushed to the store
 * @param access this peer's access control settings
 */
public record ReplicaConfig(
        Ensemble ensemble,
        long incarnation,
        int tickMillis,
        Bounds bounds,
        String version,
        CheckpointBounds checkpoints,
        PeerAccess access) {
    public ReplicaConfig(Ensemble ensemble, long incarnation, int tickMillis, Bounds bounds, String version) {
        this(ensemble, incarnation, tickMillis, bounds, version, CheckpointBounds.DEFAULT, PeerAccess.DEFAULT);
    }

    /**
     * The limits on a replica's queues, and what happens at each limit.
     *
     * @param pendingWritesMax unanswered writes from local clients; more fail with {@code TOO_BUSY}
     * @param waitingReadsMax reads that wait for this peer to catch up; more fail with {@code TOO_BUSY}
     * @param readWaitTicks how long a read waits for this peer to catch up before it fails with {@code READ_TIMEOUT}
     * @param subscriptionsMax live watches on this peer; more fail with {@code LIMIT_REACHED}
     * @param changeLogMemoryBytes bytes of the change log kept in memory after a checkpoint; older changes are read
     *     from the store
     * @param sliceMax the number of watch items to process before other inputs get a turn
     * @param bookmarkTicks idle ticks after which a watch gets a bookmark
     * @param subscriberStallTicks how long a subscriber may leave its items unread before its stream ends with
     *     {@code SUBSCRIBER_STALLED}; 0 for no limit
     * @param replyBytesMax the size of a reply; a longer listing fails with {@code REPLY_TOO_LARGE}
     * @param treeBytesMax the estimated heap size of the tree; writes that would exceed it fail with {@code TREE_FULL};
     *     0 for no limit
     * @param answerBytesMax the total size of large responses that clients have not read yet; at the limit, further
     *     large responses wait
     * @param valueCacheBytes the size of the LRU blob cache; other blobs are read from disk
     */
    public record Bounds(
            int pendingWritesMax,
            int waitingReadsMax,
            int readWaitTicks,
            int subscriptionsMax,
            long changeLogMemoryBytes,
            int sliceMax,
            int bookmarkTicks,
            int subscriberStallTicks,
            int replyBytesMax,
            long treeBytesMax,
            long answerBytesMax,
            long valueCacheBytes) {
        public static final Bounds DEFAULT = new Bounds(
                20_000,
                10_000,
                100,
                250_000,
                8L << 20,
                1_000,
                20,
                12_000,
                1 << 20,
                MemoryBudgets.ofThisJvm().tree());

        /** Uses the default budgets for responses and the blob cache. */
        public Bounds(
                int pendingWritesMax,
                int waitingReadsMax,
                int readWaitTicks,
                int subscriptionsMax,
                long changeLogMemoryBytes,
                int sliceMax,
                int bookmarkTicks,
                int subscriberStallTicks,
                int replyBytesMax,
                long treeBytesMax) {
            this(
                    pendingWritesMax,
                    waitingReadsMax,
                    readWaitTicks,
                    subscriptionsMax,
                    changeLogMemoryBytes,
                    sliceMax,
                    bookmarkTicks,
                    subscriberStallTicks,
                    replyBytesMax,
                    treeBytesMax,
                    answerShare(MemoryBudgets.ofThisJvm().heap()),
                    MemoryBudgets.ofThisJvm().valueCache());
        }

        public Bounds withValueCache(long bytes) {
            return new Bounds(
                    pendingWritesMax,
                    waitingReadsMax,
                    readWaitTicks,
                    subscriptionsMax,
                    changeLogMemoryBytes,
                    sliceMax,
                    bookmarkTicks,
                    subscriberStallTicks,
                    replyBytesMax,
                    treeBytesMax,
                    answerBytesMax,
                    bytes);
        }

        /**
         * Returns the default budget for unread responses.
         *
         * @param memory the total size of the memory pool from which responses are allocated
         */
        public static long answerShare(long memory) {
            return new MemoryBudgets(memory).responses();
        }

        /** The smallest heap whose default {@code treeBytesMax} holds a tree of this size. */
        public static long heapFor(long treeBytes) {
            return MemoryBudgets.heapFor(treeBytes);
        }
    }
}
