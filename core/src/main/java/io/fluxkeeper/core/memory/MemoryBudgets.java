package io.fluxkeeper.core.memory;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The default size of each memory budget of a peer, in bytes. For a heap of at least {@link #HEAP_MIN}, they add up to
 * less than the heap. {@code rsocket-server/docs/sizing.md} explains them.
 *
 * @param heap the maximum heap
 */
public record MemoryBudgets(long heap) {

    private static final long MIB = 1 << 20;

    /** The smallest heap that holds all budgets. */
    public static final long HEAP_MIN = 256 * MIB;

    /**
     * The heap must be at least this many times the maximum request size. A request is copied several times, and each
     * copy needs one contiguous block of memory.
     */
    public static final int HEAP_PER_REQUEST_BYTE = 16;

    /**
     * The budget for replies that are recorded for retried writes. It equals the initial value of the setting
     * {@code replyBytesTotalMax}.
     */
    private static final long RECORDED_REPLIES = 8 * MIB;

    /** The budget for the in-memory change log. It equals the default of {@code replica.changeLogMemory}. */
    private static final long CHANGE_LOG = 8 * MIB;

    /**
     * The budget for the history of ACLs. Watches need earlier ACLs to decide whether a client may see a past change.
     */
    public static final long ACL_HISTORY = 4 * MIB;

    /**
     * The budget for paginated listings. A listing records child names so that all of its pages show the children as of
     * the same zxid.
     */
    public static final long PINNED_NAMES = 6 * MIB;

    /** The budget for the undo log's index and newest records, and for one read of the past. */
    private static final long UNDO_LOG = 8 * MIB;

    /** MVStore's records of its chunks, and the buffers for reading pages. */
    private static final long STORE_CACHE = 4 * MIB;

    /** The heap that one changed page of the store takes. */
    private static final long STORE_PAGE = 4 << 10;

    /** The heap that an idle peer uses for classes, threads and fixed buffers. */
    private static final long BASELINE = 16 * MIB;

    private static final long TREE_RESERVE_MAX = 8 * MIB;

    /** The heap per session, including its expiry timer, its attachment, and a small reply table. */
    private static final int SESSION_BYTES = 1_536;

    /** Sessions borrow twice what they need, because the {@link #treeCache} takes half of what the znodes leave. */
    private static final int LOAN_PER_BYTE = 2;

    /**
     * The budgets for this JVM's heap. The heap size is read only once, because under the parallel collector
     * {@link Runtime#maxMemory} changes as the survivor spaces are resized.
     */
    private static final MemoryBudgets OF_THIS_JVM =
            new MemoryBudgets(Runtime.getRuntime().maxMemory());

    public static MemoryBudgets ofThisJvm() {
        return OF_THIS_JVM;
    }

    /**
     * The budget for znodes, which is the heap that remains after all other budgets. The znodes of a received snapshot
     * count against this budget too.
     */
    public long tree() {
        return Math.max(heap / 8, heap - others() - TREE_RESERVE_MAX - MIB) - treeCacheMin();
    }

    /**
     * Returns the sum of all budgets except the tree's. This method runs on every cache miss, so it adds the budgets
     * directly instead of calling {@link #all}, which builds a map.
     */
    private long others() {
        long fixed = RECORDED_REPLIES + PINNED_NAMES + CHANGE_LOG + ACL_HISTORY + UNDO_LOG + BASELINE;
        long clients = sessions() + watches() + connections() + 2 * requests() + events();
        long queues = 2 * authentication() + 4 * auditBacklog() + store() + checkpointPages();
        return fixed + clients + queues + valueCache() + history();
    }

    /**
     * The reference size from which the cache and queue budgets are computed as fractions. It grows more slowly than
     * the heap, so that a larger heap leaves more room for znodes.
     */
    private long base() {
        return Math.max(Math.min(heap, HEAP_MIN), heap / 2);
    }

    /**
     * The budget for the cache of recently used znodes, which holds them in decoded form. The cache gets a fixed
     * minimum plus half of the unused tree budget.
     *
     * @param treeBytes the heap that the tree takes
     */
    public long treeCache(long treeBytes) {
        return treeCacheMin() + halfOfFreeTree(treeBytes);
    }

    private long treeCacheMin() {
        return base() / 64;
    }

    private long halfOfFreeTree(long treeBytes) {
        return Math.max(0, tree() - treeBytes) / 2;
    }

    /**
     * The maximum number of znode rows that one checkpoint may change. The store keeps every changed page on the heap
     * until it commits, and in the worst case each row is on a different page. The heap available for these pages is
     * {@link #checkpointPages} plus half of the unused tree budget.
     *
     * @param treeBytes the heap that the tree takes
     * @param rowBytes the heap that all pages together would take
     */
    public int checkpointRowsMax(long treeBytes, long rowBytes) {
        long budget = checkpointPages() + halfOfFreeTree(treeBytes);
        return rowBytes <= budget ? Integer.MAX_VALUE : (int) (budget / STORE_PAGE);
    }

    private long checkpointPages() {
        return Math.max(MIB, (heap - HEAP_MIN) / 64);
    }

    /** The smallest supported heap whose {@link #tree} budget holds a tree of this size. */
    public static long heapFor(long treeBytes) {
        long heap = HEAP_MIN;
        for (long missing = treeBytes - new MemoryBudgets(heap).tree();
                missing > 0;
                missing = treeBytes - new MemoryBudgets(heap).tree()) {
            heap += missing; // never too much: the tree budget grows no faster than the heap
        }
        return heap;
    }

    /**
     * The extra bytes that the tree may use beyond its budget. This reserve keeps clients' lock recipes and
     * administrative requests working while the tree is full.
     */
    public static long treeReserve(long treeBudget) {
        return Math.min(TREE_RESERVE_MAX, treeBudget / 8);
    }

    public long sessions() {
        return Math.max(8 * MIB, heap / 32);
    }

    /**
     * How many sessions fit. Sessions that exceed their own budget borrow what the znodes leave of the tree's, up to
     * half of it. Both are replicated, so every peer lends the same amount.
     *
     * @param treeBytesMax the tree's size limit, at most {@link #tree}
     * @param treeBytes the heap that the znodes take
     */
    public long sessionsMax(long treeBytesMax, long treeBytes) {
        return (sessions() + lendable(treeBytesMax, treeBytes) / LOAN_PER_BYTE) / SESSION_BYTES;
    }

    /**
     * The part of the tree's budget that the sessions have borrowed. It includes their reserve for light users, so that
     * a growing tree cannot take that away. The parameters are those of {@link #sessionsMax}.
     */
    public long sessionLoan(int sessions, long treeBytesMax, long treeBytes) {
        long missing = FairShare.withReserve((long) sessions * SESSION_BYTES) - sessions();
        return missing <= 0 ? 0 : Math.min(lendable(treeBytesMax, treeBytes), LOAN_PER_BYTE * missing);
    }

    /** The {@link #sessionLoan(int, long, long) loan} from a tree with the default size limit. */
    public long sessionLoan(int sessions, long treeBytes) {
        return sessionLoan(sessions, tree(), treeBytes);
    }

    private static long lendable(long treeBytesMax, long treeBytes) {
        return Math.max(0, Math.min(treeBytesMax / 2, treeBytesMax - treeBytes));
    }

    /** The budget for watches and {@code observe} streams, shared by all ports. */
    public long watches() {
        return Math.max(32 * MIB, heap / 8);
    }

    /** The budget for responses that clients have not read. They are in direct memory, so {@link #all} omits them. */
    public long responses() {
        return Math.max(4 * MIB, heap / 16);
    }

    /** The budget for events that ZooKeeper clients have not read. */
    public long events() {
        return Math.max(4 * MIB, Math.min(heap / 32, Math.max(32 * MIB, heap / 64)));
    }

    /** The budget for passwords waiting to be checked. SASL tokens have a second budget of this size. */
    public long authentication() {
        return Math.min(8 * MIB, Math.max(2 * MIB, base() / 128));
    }

    /** The audit log backlog at which clients get back-pressure. The backlog can grow to four times this size. */
    public long auditBacklog() {
        return Math.min(4 * MIB, Math.max(MIB, base() / 256));
    }

    /** The budget for unanswered requests. */
    public long requests() {
        return Math.max(4 * MIB, heap / 32);
    }

    /** The budget for the state of all open connections. */
    public long connections() {
        return Math.max(32 * MIB, heap / 16);
    }

    /** The size of the LRU blob cache. */
    public long valueCache() {
        return Math.max(MIB, Math.min(64 * MIB, base() / 16) - UNDO_LOG);
    }

    /** The budget for log entries kept so that reconnecting peers can catch up. */
    public long history() {
        return Math.min(32 * MIB, base() / 16);
    }

    /**
     * The budget for log entries retained during a snapshot transfer. {@link #all} omits this budget, because clients
     * cannot trigger a snapshot transfer.
     */
    public long historyDuringTransfer() {
        return Math.min(256 * MIB, heap / 4);
    }

    /** The budget for dirty rows that the replica has not flushed to the store. Applying pauses at this size. */
    public long dirtyRows() {
        return 8 * MIB;
    }

    /** The budget for flushed rows that wait for the store's thread. */
    public long storeQueue() {
        return Math.max(8 * MIB, base() / 32);
    }

    /** The budget for the changed rows that the store commits in one checkpoint. */
    public long storeCommit() {
        return Math.min(16 * MIB, storeQueue());
    }

    /** The store's commit buffer: 1.5 times the size of a commit. */
    public long storeBuffer() {
        return storeCommit() / 2 * 3;
    }

    private long store() {
        return dirtyRows() + storeQueue() + storeCommit() + storeBuffer() + STORE_CACHE;
    }

    /**
     * Returns the size of each heap budget, by name. The sum is the heap that a serving peer uses when all budgets are
     * full.
     */
    public Map<String, Long> all() {
        Map<String, Long> all = new LinkedHashMap<>();
        all.put("tree", tree() + treeReserve(tree()) + treeCacheMin());
        all.put("sessions", sessions());
        all.put("recorded replies", RECORDED_REPLIES);
        all.put("watches", watches());
        all.put("connections", connections());
        all.put("requests", 2 * requests()); // each request is in memory twice: decoded and as a transaction
        all.put("ZooKeeper events", events());
        all.put("authentication", 2 * authentication());
        all.put("audit log", 4 * auditBacklog());
        all.put("pinned listings", PINNED_NAMES);
        all.put("value cache", valueCache());
        all.put("change log", CHANGE_LOG);
        all.put("ACL history", ACL_HISTORY);
        all.put("undo log", UNDO_LOG);
        all.put("history", history());
        all.put("store", store());
        all.put("checkpoint pages", checkpointPages());
        all.put("baseline", BASELINE);
        return all;
    }
}
