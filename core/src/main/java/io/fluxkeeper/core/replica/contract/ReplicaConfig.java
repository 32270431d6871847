package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.consensus.Ensemble;
import io.fluxkeeper.core.memory.MemoryBudgets;

/**
 * What a replica is told once.
 *
 * @param ensemble the configured peers
 * @param incarnation of this process: one that no process of this peer had before. What an earlier process took may
 *     still come out of the log, and must not be answered to a client of this one
 * @param tickMillis length of a tick, for what is said in time: sessions' timeouts, and when the store is told
 * @param bounds of its queues
 * @param version of the program, for its status
 * @param raisesNew whether the first leader of a new ensemble raises the semantics version to what all its peers know: nobody
 *     has data yet that an older program should read
 * @param folds when the store is told of changes
 * @param access what this peer's configuration says about access control
 */
public record ReplicaConfig(
        Ensemble ensemble,
        long incarnation,
        int tickMillis,
        Bounds bounds,
        String version,
        boolean raisesNew,
        FoldBounds folds,
        PeerAccess access) {
    public ReplicaConfig(
            Ensemble ensemble,
            long incarnation,
            int tickMillis,
            Bounds bounds,
            String version,
            boolean raisesNew,
            FoldBounds folds) {
        this(ensemble, incarnation, tickMillis, bounds, version, raisesNew, folds, PeerAccess.DEFAULT);
    }

    public ReplicaConfig(
            Ensemble ensemble, long incarnation, int tickMillis, Bounds bounds, String version, boolean raisesNew) {
        this(ensemble, incarnation, tickMillis, bounds, version, raisesNew, FoldBounds.DEFAULT);
    }

    public ReplicaConfig(Ensemble ensemble, long incarnation, int tickMillis, Bounds bounds, String version) {
        this(ensemble, incarnation, tickMillis, bounds, version, false);
    }

    /**
     * Bounds of a replica's queues; each with what happens there.
     *
     * @param pendingWritesMax writes taken from clients here and not answered yet; beyond, {@code TOO_BUSY}
     * @param waitingReadsMax reads that wait for this peer to catch up; beyond, {@code TOO_BUSY}
     * @param readWaitTicks how long such a read waits before {@code READ_TIMEOUT}
     * @param subscriptionsMax live watches at this peer; beyond, {@code LIMIT_REACHED}
     * @param changeLogMemoryBytes bytes of the change log that stay in memory once the store has them; older ones are
     *     read from it
     * @param sliceMax items handled before other inputs get their turn
     * @param bookmarkTicks quiet ticks after which a watch gets a bookmark
     * @param subscriberStallTicks ticks after which a subscriber that takes nothing, while there is something for it, is
     *     ended with {@code SUBSCRIBER_STALLED}; 0 for never
     * @param replyBytesMax bytes of a reply; a longer listing is {@code REPLY_TOO_LARGE}
     * @param treeBytesMax the estimated heap that the tree may take; writes that would enlarge it further get
     *     {@code TREE_FULL}. 0 for no bound
     * @param answerBytesMax bytes of larger answers that clients have not taken; beyond, the next ones are made when some
     *     have been
     * @param valueCacheBytes of large values that stay in the heap since they were used last; others are read from the disk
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

        /** With the default shares for answers and large values. */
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

        /** @param memory where answers are until they are taken */
        public static long answerShare(long memory) {
            return new MemoryBudgets(memory).responses();
        }

        /** The smallest heap whose default {@code treeBytesMax} holds a tree of this size. */
        public static long heapFor(long treeBytes) {
            return MemoryBudgets.heapFor(treeBytes);
        }
    }
}
