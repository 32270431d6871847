package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.EncodedStrings;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.PackedAcl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All znodes, by path. A transaction is first computed in a {@link TreePlan}, which does not change the tree, and then
 * installed as a whole. Not thread-safe, even for reads.
 */
public final class ZnodeTree {
    private static final String ROOT = "/";
    private static final String SYSTEM = "/zookeeper";

    /** The znodes that always exist, in path order. They have the same names as in ZooKeeper. */
    public static final List<String> BUILT_IN = List.of(ROOT, SYSTEM, SYSTEM + "/config", SYSTEM + "/quota");

    /** What a name adds to a reply besides its UTF-8 bytes: two quotes and a comma. */
    private static final int NAME_PUNCTUATION_BYTES = 3;

    /** The largest buffer that a listing allocates before it has read the names. */
    private static final int LISTING_CAPACITY_MAX = 64 << 10;

    private final ZnodeMap znodes;
    private final TreeScans scans;

    /** The ephemeral znodes of each session, in path order. */
    private final Map<SessionId, TreeSet<ZnodePath>> ephemerals = new HashMap<>();

    /** The sorted paths of empty containers that have had at least one child. */
    private final TreeSet<String> emptiedContainers = new TreeSet<>();

    /** The TTL znodes without children, ordered by expiry time. */
    private final TreeSet<Expiry> expiries = new TreeSet<>();

    private final LockIndex locks = new LockIndex();
    private final QueueIndex queues = new QueueIndex(this);

    /** The number of znodes with an ACL. While it is 0, permission checks can be skipped. */
    private int restricted;

    /** The sum of {@link ZnodeEntry#ownBytes} over all znodes. */
    private long ownBytes;

    /** The sum of {@link ZnodeHeap#rowBytes} over all znodes. */
    private long rowBytes;

    private long contentBytes;

    private final DirtyRows dirty = new DirtyRows();
    private final ShapeCheck restored;

    /**
     * The paths to keep if this tree is an {@link #excerpt}; null for a complete tree. Their ancestors are kept too.
     */
    private final @Nullable NavigableSet<String> excerptPaths;

    private final Quotas quotas;
    private final ZnodeDataSource values = new ZnodeDataSource();

    /**
     * Receives the changes that {@link #install} makes, and computes the hash that the tree keeps for each znode. The
     * tree reports a written znode twice. It calls {@link #znodePut} immediately, so that the sink can update the
     * digest. Later, {@link #flushRows} calls {@link #znodeRowPut} to update the store. That call happens once per
     * flush, even if the znode changed several times.
     */
    public interface Sink {
        /**
         * @param hashBefore the hash of the replaced znode; 0 for a new znode
         * @return the hash of {@code znode}
         */
        long znodePut(String path, long hashBefore, Znode znode);

        void znodeRemoved(String path, long hash);

        /** @param added whether the store has no row for this path yet */
        void znodeRowPut(String path, boolean added, Znode znode);

        void znodeRowRemoved(String path);
    }

    private ZnodeTree(LongUnaryOperator cacheBytes) {
        this(cacheBytes, new ShapeCheck(), null);
    }

    private ZnodeTree(LongUnaryOperator cacheBytes, ShapeCheck restored, @Nullable NavigableSet<String> excerptPaths) {
        this.restored = restored;
        this.excerptPaths = excerptPaths;
        long cacheBytesMin = cacheBytes.applyAsLong(Long.MAX_VALUE);
        znodes = new ZnodeMap(() -> cacheBytes.applyAsLong(heapBytes()), cacheBytesMin / 2);
        scans = new TreeScans(znodes);
        quotas = new Quotas(scans);
    }

    /**
     * Returns a tree with only the built-in znodes. As in ZooKeeper, they count towards the parent's number of
     * children, but not towards its counter of created children. So the root's {@code cversion} starts at -1 and its
     * first sequential child gets number 0.
     */
    public static ZnodeTree withBuiltIns() {
        return withBuiltIns(MemoryBudgets.ofThisJvm()::treeCache);
    }

    /** @param cacheBytes computes the budget for unpacked znodes and cached listings from the size of the tree */
    static ZnodeTree withBuiltIns(LongUnaryOperator cacheBytes) {
        ZnodeTree tree = new ZnodeTree(cacheBytes);
        tree.restore(ROOT, Znode.builtIn(1), 0);
        tree.restore(SYSTEM, Znode.builtIn(2), 0);
        tree.restore(SYSTEM + "/config", Znode.builtIn(0), 0);
        tree.restore(SYSTEM + "/quota", Znode.builtIn(0), 0);
        return tree;
    }

    /** Returns an empty tree, to be filled by {@link #restore} in path order. */
    public static ZnodeTree toRestore() {
        return new ZnodeTree(MemoryBudgets.ofThisJvm()::treeCache);
    }

    /**
     * Returns a partial copy of the tree with only the given znodes, their ancestors and the built-in znodes. If this
     * tree is still being loaded, loading can continue on the copy: {@link #restore} then validates every znode but
     * discards those outside the excerpt. An excerpt must not serve clients.
     */
    public ZnodeTree excerpt(Set<String> paths) {
        NavigableSet<String> kept = new TreeSet<>(paths);
        kept.addAll(BUILT_IN);
        ZnodeTree excerpt = new ZnodeTree(treeBytes -> 0, restored, kept);
        for (String path : kept) {
            Deque<ZnodeEntry> missing = new ArrayDeque<>();
            for (ZnodeEntry at = Ancestry.deepest(this, path);
                    at != null && excerpt.entry(at.path) == null;
                    at = parentOf(at)) {
                missing.push(at);
            }
            missing.forEach(entry -> excerpt.addRestored(entry.path, entry.znode, entry.hash));
        }
        return excerpt;
    }

    public boolean isExcerpt() {
        return excerptPaths != null;
    }

    /** The heap that the unpacked znodes and cached listings take, in addition to {@link #heapBytes}. */
    public long cacheBytes() {
        return znodes.cacheBytes();
    }

    /** Returns null if the znode does not exist. */
    public @Nullable Znode get(String path) {
        ZnodeEntry entry = znodes.get(path);
        return entry == null ? null : entry.znode;
    }

    /** Returns null if the znode does not exist. */
    @Nullable ZnodeEntry entry(String path) {
        return znodes.get(path);
    }

    /** Brings the cached znodes among these into the processor's cache, and changes nothing. */
    public void prefetch(List<String> paths) {
        znodes.prefetch(paths);
    }

    /** Returns the parent's entry; null for the root. */
    @Nullable ZnodeEntry parentOf(ZnodeEntry entry) {
        return znodes.parentOf(entry);
    }

    /** Returns the extra heap needed to store this ACL; 0 if some znode already uses it. */
    long heapGrowthForAcl(@Nullable List<Acl> acl) {
        return znodes.hasAcl(acl) ? 0 : SharedAcls.heapBytes(acl);
    }

    TreeScans scans() {
        return scans;
    }

    public int size() {
        return znodes.size();
    }

    /** Whether any znode has an ACL. */
    public boolean hasAcls() {
        return restricted != 0;
    }

    /** The number of znodes that have an ACL. */
    public int aclCount() {
        return restricted;
    }

    /** How often an ACL has been replaced, or deleted with its znode, in this instance. This is not replicated state. */
    public long aclRemovals() {
        return znodes.acls().releases();
    }

    /** Returns a live view of the quotas and their usage. */
    public Quotas quotas() {
        return quotas;
    }

    public LockIndex locks() {
        return locks;
    }

    QueueIndex queues() {
        return queues;
    }

    public ZnodeDataSource values() {
        return values;
    }

    private static int restricted(Znode znode) {
        return znode.acl() == null ? 0 : 1;
    }

    /** The estimated heap used by all znodes. */
    public long heapBytes() {
        return ownBytes + znodes.sharedBytes();
    }

    /** The size of all paths, data and ACLs. It is equal on all peers, because the undo log's room depends on it. */
    public long contentBytes() {
        return contentBytes;
    }

    /** The estimated heap that the store would need to hold the rows of all znodes. */
    public long rowBytes() {
        return rowBytes;
    }

    /**
     * Estimates how much one znode adds to {@link #heapBytes}, assuming that its ACL is shared with an existing znode.
     */
    public static long heapBytesOf(String path, Znode znode) {
        return ZnodeHeap.keyBytes(path) + ZnodeHeap.ownBytes(path, znode, 0);
    }

    /** The number of ephemeral znodes across all sessions. */
    public int ephemeralCount() {
        return ephemerals.values().stream().mapToInt(TreeSet::size).sum();
    }

    public int ephemeralCount(SessionId session) {
        TreeSet<ZnodePath> owned = ephemerals.get(session);
        return owned == null ? 0 : owned.size();
    }

    /** Returns a view of the session's ephemeral znodes, in path order. */
    public SortedSet<ZnodePath> ephemeralsOf(SessionId session) {
        TreeSet<ZnodePath> owned = ephemerals.get(session);
        return owned == null ? new TreeSet<>() : owned;
    }

    /**
     * Returns empty containers that have had at least one child, in string order of their paths.
     *
     * @param after the exclusive lower bound; empty to start at the first
     * @param limit the maximum number of paths to return
     */
    public List<String> emptiedContainers(String after, int limit) {
        return emptiedContainers.tailSet(after, false).stream().limit(limit).toList();
    }

    /** A TTL znode and the time at which it expires. */
    public record Expiry(long atMillis, String path) implements Comparable<Expiry> {
        /** Sorts before every real expiry. */
        public static final Expiry FIRST = new Expiry(Long.MIN_VALUE, "");

        @Override
        public int compareTo(Expiry other) {
            int byTime = Long.compare(atMillis, other.atMillis);
            return byTime != 0 ? byTime : path.compareTo(other.path);
        }
    }

    /**
     * Returns the znodes whose TTL has expired, the earliest first.
     *
     * @param after the exclusive lower bound
     * @param limit the maximum number to return
     */
    public List<Expiry> expired(long timeMillis, Expiry after, int limit) {
        return expiries.tailSet(after, false).stream()
                .limit(limit)
                .takeWhile(expiry -> expiry.atMillis() <= timeMillis)
                .toList();
    }

    /** Starts a plan for one transaction. */
    public TreePlan plan(Zxid zxid, long timeMillis, SessionId session, int ephemeralsMax) {
        return new TreePlan(this, zxid, timeMillis, session, ephemeralsMax);
    }

    /** Applies a plan. If this throws, the tree is left half changed and the peer must stop. */
    public void install(TreePlan plan, Sink sink) {
        plan.forEachChanged((path, entry, after) -> {
            Znode before = entry == null ? null : entry.znode;
            if (after != null && entry != null) {
                replace(znodes.cached(entry), after, sink);
            } else if (after != null) {
                add(path, after, sink);
            } else if (entry != null) {
                remove(znodes.cached(entry), sink);
            }
            trackOwner(path, before, after);
            locks.changed(path, before, after);
            queues.changed(path, before, after);
            trackContainer(path, before, after);
            trackExpiry(path, before, after);
            quotas.changed(path, after);
        });
    }

    private void add(String path, Znode znode, Sink sink) {
        ZnodeEntry entry = znodes.add(path, znode, sink.znodePut(path, 0, znode));
        dirty.put(entry, true, znode);
        count(entry, 1);
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged ACL is always the same instance
    private void replace(ZnodeEntry entry, Znode znode, Sink sink) {
        Znode before = entry.znode;
        dirty.put(entry, false, znode); // marking the entry dirty also prevents its eviction
        long hash = sink.znodePut(entry.path, entry.hash, znode);
        if (before.acl() == znode.acl() && before.ephemeralOwner == znode.ephemeralOwner) {
            ownBytes += ZnodeHeap.dataBytes(entry.path, znode) - ZnodeHeap.dataBytes(entry.path, before);
            rowBytes += znode.heldBytes() - before.heldBytes();
            contentBytes += znode.dataLength() - before.dataLength();
            quotas.count(entry, 0, znode.dataLength() - before.dataLength(), 0);
            znodes.replace(entry, znode, hash);
        } else {
            count(entry, -1);
            znodes.replace(entry, znode, hash);
            count(entry, 1);
        }
    }

    private void remove(ZnodeEntry entry, Sink sink) {
        znodes.remove(entry);
        count(entry, -1);
        sink.znodeRemoved(entry.path, entry.hash);
        dirty.removed(entry, sink);
    }

    /**
     * Adds a znode to the totals of the tree and its quotas.
     *
     * @param sign 1 to add, -1 to subtract
     */
    private void count(ZnodeEntry entry, int sign) {
        Znode znode = entry.znode;
        ownBytes += sign * entry.ownBytes();
        rowBytes += sign * ZnodeHeap.rowBytes(entry.path, znode);
        contentBytes += sign
                * ((long) BinaryWriter.utf8Length(entry.path)
                        + znode.dataLength()
                        + PackedAcl.encodedBytes(znode.acl()));
        restricted += sign * restricted(znode);
        if (!quotas.isEmpty()) {
            quotas.count(entry, sign, (long) sign * znode.dataLength(), sign * entry.excess());
        }
        // The parent can be null: a transaction that deletes both child and parent may remove the parent first.
        ZnodeEntry parent = znode.isEphemeral() ? znodes.parentOf(entry) : null;
        if (parent != null) {
            long excessBefore = quotas.isEmpty() ? 0 : parent.excess();
            parent.ephemeralChildren += sign;
            znodes.changed(parent);
            ownBytes += sign * ZnodeHeap.perEphemeralChild(parent.znode);
            if (!quotas.isEmpty()) {
                quotas.count(parent, 0, 0, parent.excess() - excessBefore);
            }
        }
    }

    /** Reports to the sink the rows that have changed since the last call. */
    public void flushRows(Sink sink) {
        dirty.flush(sink, znodes::flushed);
    }

    /**
     * Reports the rows of znodes as new, in path order, until {@code full} holds.
     *
     * @param after the exclusive lower bound, which need not exist; null to start at the root
     * @return the last path reported; null at the end of the tree
     */
    public @Nullable String reportRows(@Nullable String after, Sink sink, BooleanSupplier full) {
        byte[] from = after == null ? new byte[0] : PathKeys.of(after + '\0');
        for (PageCursor record = znodes.pages().seek(from); record.isOnRecord(); record.next()) {
            ZnodeEntry entry = znodes.unpack(record);
            sink.znodeRowPut(entry.path, true, entry.znode);
            if (full.getAsBoolean()) {
                return entry.path;
            }
        }
        return null;
    }

    /** An upper bound on the number of rows that {@link #flushRows} would report. */
    public int dirtyRowCount() {
        return dirty.count();
    }

    /** The size of the rows that {@link #flushRows} would report. */
    public long dirtyBytes() {
        return dirty.bytes();
    }

    /** Reports the built-in znodes to the sink. They do not go through {@link #install}. */
    public void reportBuiltIns(Sink sink) {
        for (String path : BUILT_IN) {
            ZnodeEntry entry = Invariant.present(znodes.get(path), "built-in znode %s is missing", path);
            znodes.replace(entry, entry.znode, sink.znodePut(entry.path, 0, entry.znode));
            dirty.put(entry, true, entry.znode);
        }
    }

    /**
     * One page of child names.
     *
     * @param names the sorted names
     * @param more whether more names follow
     */
    public record Listing(List<String> names, boolean more) {}

    /**
     * Lists the children of a znode, which must exist.
     *
     * @param after the exclusive lower bound; null to start at the first name
     * @param limit the maximum number of names
     * @param bytesMax the maximum size of the names in a reply; at least one name is returned, so that paging
     *     progresses
     */
    public Listing children(String path, @Nullable String after, int limit, int bytesMax) {
        ZnodeEntry parent =
                Invariant.present(znodes.get(path), "cannot list the children of %s: it does not exist", path);
        ListingCache.Request request = new ListingCache.Request(after, limit, bytesMax);
        Listing cached = znodes.listings().get(path, request);
        if (cached != null) {
            return cached;
        }
        ChildCursor names = scans.childNames(path, after);
        // Siblings often have names of the same length, and then this is the exact size.
        long expected = names.hasNext()
                ? (long) Math.min(limit, parent.znode.numChildren()) * (Integer.BYTES + names.nextLength())
                : 0;
        BinaryWriter listed = new BinaryWriter((int) Math.min(expected, Math.min(bytesMax, LISTING_CAPACITY_MAX)));
        int count = 0;
        for (long bytes = 0; count < limit && names.hasNext(); count++) {
            bytes += NAME_PUNCTUATION_BYTES + names.nextLength();
            if (bytes > bytesMax && count > 0) {
                break;
            }
            names.copyNext(listed);
        }
        EncodedStrings encoded = new EncodedStrings(listed, count);
        znodes.listings().offer(path, request, encoded, names.hasNext());
        return new Listing(encoded, names.hasNext());
    }

    /**
     * Like {@link #children}, but for an earlier point in time: omits the names {@code created} since then and adds
     * those {@code deleted} since then. The znode need not exist any more.
     */
    public Listing childrenBefore(
            String path,
            @Nullable String after,
            int limit,
            int bytesMax,
            Set<String> created,
            NavigableSet<String> deleted) {
        if (created.isEmpty() && deleted.isEmpty() && znodes.get(path) != null) {
            return children(path, after, limit, bytesMax);
        }
        Iterator<String> gone = (after == null ? deleted : deleted.tailSet(after, false)).iterator();
        return page(new PastChildNames(scans.childNames(path, after), created, gone), limit, bytesMax);
    }

    private static Listing page(Iterator<String> names, int limit, int bytesMax) {
        List<String> listed = new ArrayList<>(Math.min(limit, 64));
        long bytes = 0;
        while (names.hasNext()) {
            String name = names.next();
            bytes += NAME_PUNCTUATION_BYTES + BinaryWriter.utf8Length(name);
            if (listed.size() == limit || bytes > bytesMax && !listed.isEmpty()) {
                return new Listing(listed, true);
            }
            listed.add(name);
        }
        return new Listing(listed, false);
    }

    /**
     * Returns the next znode of a subtree in path order.
     *
     * @param after the exclusive lower bound, which need not exist; null to start with {@code top} itself
     * @param depth the number of levels below {@code top} to include
     * @return null at the end of the subtree
     */
    public @Nullable String next(String top, @Nullable String after, int depth) {
        if (after == null) {
            return znodes.get(top) == null ? null : top;
        }
        return scans.next(top, after, levels(after) - levels(top) < depth);
    }

    /**
     * Counts the descendants of a znode. This takes constant time for the root; other subtrees are walked until the
     * count exceeds {@code max}.
     *
     * @param shown tests whether a znode's children are counted; ignored if {@code top} is the root
     * @return the count, or some number above {@code max} if there are more than that
     */
    public int descendants(String top, int max, Predicate<Znode> shown) {
        return top.equals(ROOT) ? znodes.size() - 1 : scans.descendants(top, max, shown);
    }

    /** Returns a snapshot of the sorted child names. Its results are {@link SubtreeSnapshot.Names}. */
    public SubtreeSnapshot<String> snapshotChildren(String path) {
        return SubtreeSnapshot.childNames(znodes, path);
    }

    /**
     * Returns a snapshot for counting the znode's descendants. It yields partial counts, which the caller adds up.
     *
     * @param readable tests whether the children of a znode with this ACL are counted; runs on the scanning thread
     */
    public SubtreeSnapshot<Integer> snapshotDescendants(String path, Predicate<List<Acl>> readable) {
        return SubtreeSnapshot.descendants(znodes, path, readable);
    }

    /**
     * The total size of the pages that writes have had to copy because a {@link SubtreeSnapshot} might be using them.
     */
    public long copiedOnWriteBytes() {
        return znodes.pages().copiedBytes();
    }

    /**
     * Adds a znode loaded from the store.
     *
     * @param hash the hash that a {@link Sink} would compute
     * @return an error message, or null on success
     */
    public @Nullable String restore(String path, Znode znode, long hash) {
        String problem = restored.add(path, znode);
        if (problem == null && keeps(path)) {
            addRestored(path, znode, hash);
        }
        return problem;
    }

    private boolean keeps(String path) {
        if (excerptPaths == null || excerptPaths.contains(path)) {
            return true;
        }
        String below = excerptPaths.ceiling(path + '/');
        return below != null && Quotas.covers(path, below);
    }

    private void addRestored(String path, Znode znode, long hash) {
        count(znodes.addUncached(path, znode, hash), 1);
        trackOwner(path, null, znode);
        locks.changed(path, null, znode);
        queues.changed(path, null, znode);
        trackContainer(path, null, znode);
        trackExpiry(path, null, znode);
        quotas.changed(path, znode);
    }

    /** Checks the restored tree for consistency. Returns an error message, or null if the tree is consistent. */
    public @Nullable String findInconsistency() {
        for (String path : BUILT_IN) {
            if (znodes.get(path) == null) {
                return path + " is missing";
            }
        }
        return restored.finish();
    }

    /** Throws if an index or counter does not match the znodes. For tests only: it visits every znode. */
    public void audit() {
        Map<String, ZnodeEntry> all = znodes.unpackAll();
        Invariant.check(all.size() == size(), "the tree has %s znodes, but its counter records %s", all.size(), size());
        znodes.audit(all);
        new TreeAudit(all, ephemerals, emptiedContainers, expiries).run(ownBytes, rowBytes);
        quotas.audit(all);
    }

    /** Returns the sessions that own ephemeral znodes. */
    public SortedSet<SessionId> owners() {
        return new TreeSet<>(ephemerals.keySet());
    }

    public static String parentOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash == 0 ? ROOT : path.substring(0, slash);
    }

    private void trackOwner(String path, @Nullable Znode before, @Nullable Znode after) {
        SessionId old = before == null ? SessionId.NONE : before.ephemeralOwner();
        SessionId now = after == null ? SessionId.NONE : after.ephemeralOwner();
        if (old.equals(now)) {
            return;
        }
        ZnodePath znode = new ZnodePath(path);
        if (old.value() != 0) {
            TreeSet<ZnodePath> owned = Invariant.present(
                    ephemerals.get(old), "session %s owns %s but is missing from the ephemeral index", old, path);
            Invariant.check(owned.remove(znode), "%s is missing from the ephemeral index of session %s", path, old);
            if (owned.isEmpty()) {
                ephemerals.remove(old);
            }
        }
        if (now.value() != 0) {
            boolean added =
                    ephemerals.computeIfAbsent(now, session -> new TreeSet<>()).add(znode);
            Invariant.check(added, "%s is already in the ephemeral index of session %s", path, now);
        }
    }

    private void trackContainer(String path, @Nullable Znode before, @Nullable Znode after) {
        boolean wasEmptied = before != null && before.isEmptiedContainer();
        boolean isEmptied = after != null && after.isEmptiedContainer();
        if (isEmptied != wasEmptied) {
            boolean changed = isEmptied ? emptiedContainers.add(path) : emptiedContainers.remove(path);
            Invariant.check(changed, "the empty container index is inconsistent for %s", path);
        }
    }

    private void trackExpiry(String path, @Nullable Znode before, @Nullable Znode after) {
        Long was = before == null ? null : before.expiresAt();
        Long is = after == null ? null : after.expiresAt();
        if (!Objects.equals(was, is)) {
            boolean known = was == null || expiries.remove(new Expiry(was, path));
            Invariant.check(known, "%s is missing from the TTL index", path);
            if (is != null) {
                expiries.add(new Expiry(is, path));
            }
        }
    }

    /** The depth of the path; 0 for the root. */
    private static int levels(String path) {
        int levels = 0;
        for (int i = 0; i < path.length() && path.length() > 1; i++) {
            levels += path.charAt(i) == '/' ? 1 : 0;
        }
        return levels;
    }
}
