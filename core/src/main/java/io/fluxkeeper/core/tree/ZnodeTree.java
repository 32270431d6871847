package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All znodes, by path. A transaction is first computed in a {@link TreePlan}, which does not change the tree, and then
 * installed as a whole. Not thread-safe.
 */
public final class ZnodeTree {
    private static final String ROOT = "/";
    private static final String SYSTEM = "/zookeeper";

    /** The znodes that always exist, in path order. They have the same names as in ZooKeeper. */
    public static final List<String> BUILT_IN = List.of(ROOT, SYSTEM, SYSTEM + "/config", SYSTEM + "/quota");

    /** The iteration order is unspecified, so no result may depend on it. */
    private final Map<String, Entry> entries = new HashMap<>();

    /** The ephemeral znodes of each session, in path order. */
    private final Map<SessionId, TreeSet<ZnodePath>> ephemerals = new HashMap<>();

    /** The sorted paths of empty containers that have had at least one child. */
    private final TreeSet<String> emptiedContainers = new TreeSet<>();

    /** The TTL znodes without children, ordered by expiry time. */
    private final TreeSet<Expiry> expiries = new TreeSet<>();

    /** The number of znodes with an ACL. While it is 0, permission checks can be skipped. */
    private int restricted;

    /** The heap used by all entries, as estimated by {@link ZnodeHeap}. */
    private long heapBytes;

    private final DirtyRows dirty = new DirtyRows();

    private final Quotas quotas = new Quotas(entries);
    private final ZnodeDataSource values = new ZnodeDataSource();

    /**
     * Receives the changes that {@link #install} makes, and computes the hash that the tree keeps for each znode. A
     * written znode is reported twice: immediately for the digest, and later by {@link #flushRows} for the store, where
     * repeated changes yield one row.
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

    /**
     * A node of the tree: the current znode and its sorted child names (null if there are none). An entry, and its link
     * to the parent entry, are reused until a transaction leaves the path deleted.
     */
    static final class Entry {
        /** The canonical string instance of the path. Lookups with it need no hashing or character comparison. */
        private final String path;

        /** Null for the root. */
        private final @Nullable Entry parent;

        private Znode znode;
        private @Nullable TreeSet<String> children;

        /** The hash computed by the sink; 0 until the znode has been reported to the sink. */
        private long hash;

        private int ephemeralChildren;

        /** Maintained by {@link DirtyRows}: whether the stored row is out of date, and whether there is no row yet. */
        boolean dirty;

        boolean neverStored;

        Entry(String path, @Nullable Entry parent, Znode znode) {
            this.path = path;
            this.parent = parent;
            this.znode = znode;
        }

        String path() {
            return path;
        }

        Znode znode() {
            return znode;
        }

        @Nullable Entry parent() {
            return parent;
        }

        int ephemeralChildren() {
            return ephemeralChildren;
        }

        long heapBytes() {
            return ZnodeHeap.bytes(path, znode, ephemeralChildren);
        }

        long overhead() {
            return ZnodeHeap.overhead(path, znode, ephemeralChildren);
        }

        long excess() {
            return ZnodeHeap.excess(overhead());
        }

        Iterator<String> childrenDescending() {
            return children == null ? Collections.emptyIterator() : children.descendingIterator();
        }

        /** Returns the sorted child names. */
        Set<String> children() {
            return children == null ? Set.of() : children;
        }
    }

    private ZnodeTree() {}

    /**
     * Returns a tree with only the built-in znodes. As in ZooKeeper, they count as children but not as creates, so the
     * root's {@code cversion} starts at -1 and its first sequential child gets number 0.
     */
    public static ZnodeTree withBuiltIns() {
        ZnodeTree tree = new ZnodeTree();
        tree.add(ROOT, Znode.builtIn(1));
        tree.add(SYSTEM, Znode.builtIn(2));
        tree.add(SYSTEM + "/config", Znode.builtIn(0));
        tree.add(SYSTEM + "/quota", Znode.builtIn(0));
        return tree;
    }

    /** Returns an empty tree, to be filled by {@link #restore} in path order. */
    public static ZnodeTree toRestore() {
        return new ZnodeTree();
    }

    /** Returns null if the znode does not exist. */
    public @Nullable Znode get(String path) {
        Entry entry = entries.get(path);
        return entry == null ? null : entry.znode;
    }

    /** Returns null if the znode does not exist. */
    @Nullable Entry entry(String path) {
        return entries.get(path);
    }

    public int size() {
        return entries.size();
    }

    /** Whether any znode has an ACL. */
    public boolean hasAcls() {
        return restricted != 0;
    }

    /** The number of znodes that have an ACL. */
    public int aclCount() {
        return restricted;
    }

    /** Returns a live view of the quotas and their usage. */
    public Quotas quotas() {
        return quotas;
    }

    public ZnodeDataSource values() {
        return values;
    }

    private static int restricted(Znode znode) {
        return znode.acl() == null ? 0 : 1;
    }

    /** The estimated heap used by all znodes. */
    public long heapBytes() {
        return heapBytes;
    }

    /** The amount that one znode adds to {@link #heapBytes}. */
    public static long heapBytesOf(String path, Znode znode) {
        return ZnodeHeap.bytes(path, znode, 0);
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
            if (after != null) {
                put(path, entry, after, sink);
            } else if (entry != null) {
                remove(path, entry);
                sink.znodeRemoved(path, entry.hash);
                dirty.removed(entry, sink);
            }
            trackOwner(path, before, after);
            trackContainer(path, before, after);
            trackExpiry(path, before, after);
            quotas.changed(path, after);
        });
    }

    @SuppressWarnings("ReferenceEquality") // a znode keeps its ACL instance unless the ACL is set
    private void put(String path, @Nullable Entry existing, Znode znode, Sink sink) {
        Entry entry = existing == null ? add(path, znode) : existing;
        Znode before = entry.znode;
        dirty.put(entry, existing == null, znode);
        if (before.acl() == znode.acl() && before.isEphemeral() == znode.isEphemeral()) {
            heapBytes += ZnodeHeap.dataBytes(znode) - ZnodeHeap.dataBytes(before);
            quotas.count(entry, 0, znode.dataLength() - before.dataLength(), 0);
            entry.znode = znode;
        } else {
            count(entry, -1);
            entry.znode = znode;
            count(entry, 1);
        }
        entry.hash = sink.znodePut(entry.path, entry.hash, znode);
    }

    /**
     * Adds a znode to the totals of the tree and its quotas.
     *
     * @param sign 1 to add, -1 to subtract
     */
    private void count(Entry entry, int sign) {
        Znode znode = entry.znode;
        long overhead = entry.overhead();
        heapBytes += sign * (ZnodeHeap.FIXED_BYTES + ZnodeHeap.dataBytes(znode) + overhead);
        restricted += sign * restricted(znode);
        quotas.count(entry, sign, (long) sign * znode.dataLength(), sign * ZnodeHeap.excess(overhead));
        if (znode.isEphemeral() && entry.parent != null) {
            countEphemeralChild(entry.parent, sign);
        }
    }

    private void countEphemeralChild(Entry parent, int sign) {
        // A transaction that deletes both the child and its parent may remove the parent first.
        boolean charged = parent.znode.acl() != null && entries.get(parent.path) == parent;
        if (charged) {
            long before = parent.overhead();
            parent.ephemeralChildren += sign;
            long after = parent.overhead();
            heapBytes += after - before;
            quotas.count(parent, 0, 0, ZnodeHeap.excess(after) - ZnodeHeap.excess(before));
        } else {
            parent.ephemeralChildren += sign;
        }
    }

    /** Reports to the sink the rows that have changed since the last call. */
    public void flushRows(Sink sink) {
        dirty.flush(sink);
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
            Entry entry = Invariant.present(entries.get(path), "built-in znode %s is missing", path);
            entry.hash = sink.znodePut(entry.path, 0, entry.znode);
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
        Invariant.check(entries.containsKey(path), "cannot list the children of %s: it does not exist", path);
        return page(namesAfter(namesBelow(path), after).iterator(), limit, bytesMax);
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
        Iterator<String> present = namesAfter(namesBelow(path), after).iterator();
        Iterator<String> gone = namesAfter(deleted, after).iterator();
        return page(new PastChildNames(present, created, gone), limit, bytesMax);
    }

    private NavigableSet<String> namesBelow(String path) {
        Entry entry = entries.get(path);
        return entry == null || entry.children == null ? new TreeSet<>() : entry.children;
    }

    private static NavigableSet<String> namesAfter(NavigableSet<String> names, @Nullable String after) {
        return after == null ? names : names.tailSet(after, false);
    }

    private static Listing page(Iterator<String> names, int limit, int bytesMax) {
        List<String> listed = new ArrayList<>(Math.min(limit, 64));
        long bytes = 0;
        while (names.hasNext()) {
            String name = names.next();
            bytes += replyBytes(name);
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
            return entries.containsKey(top) ? top : null;
        }
        Entry at = entries.get(after);
        if (at != null && at.children != null && levels(after) - levels(top) < depth) {
            return childOf(after, at.children.first());
        }
        for (String path = after; !path.equals(top); path = parentOf(path)) {
            String parent = parentOf(path);
            Entry above = entries.get(parent);
            String name = above == null || above.children == null ? null : above.children.higher(nameOf(path));
            if (name != null) {
                return childOf(parent, name);
            }
        }
        return null;
    }

    /**
     * Counts the descendants of a znode. This takes constant time for the root; other subtrees are walked until the
     * count exceeds {@code max}.
     *
     * @param shown tests whether a znode's children are counted; ignored if {@code top} is the root
     * @return the count, or some number above {@code max} if there are more than that
     */
    public int descendants(String top, int max, Predicate<Znode> shown) {
        if (top.equals(ROOT)) {
            return entries.size() - 1;
        }
        int found = 0;
        ArrayDeque<Entry> open = new ArrayDeque<>();
        for (Entry at = entries.get(top); at != null; at = open.poll()) {
            if (at.children != null) {
                found += at.children.size();
                if (found > max) {
                    return found;
                }
                for (String name : at.children) {
                    Entry child = entries.get(childOf(at.path, name));
                    if (child != null && child.children != null && shown.test(child.znode)) {
                        open.push(child);
                    }
                }
            }
        }
        return found;
    }

    /**
     * Adds a znode loaded from the store.
     *
     * @param hash the hash that a {@link Sink} would compute
     * @return an error message, or null on success
     */
    public @Nullable String restore(String path, Znode znode, long hash) {
        if (!path.equals(ROOT)) {
            if (!entries.containsKey(parentOf(path))) {
                return path + " has no parent";
            }
        }
        add(path, znode).hash = hash;
        trackOwner(path, null, znode);
        trackContainer(path, null, znode);
        trackExpiry(path, null, znode);
        quotas.changed(path, znode);
        return null;
    }

    /** Checks the restored tree for consistency. Returns an error message, or null if the tree is consistent. */
    public @Nullable String findInconsistency() {
        for (String path : BUILT_IN) {
            if (!entries.containsKey(path)) {
                return path + " is missing";
            }
        }
        String wrong = null; // report the smallest path, so that the message does not depend on the map's order
        for (Map.Entry<String, Entry> each : entries.entrySet()) {
            TreeSet<String> children = each.getValue().children;
            int counted = children == null ? 0 : children.size();
            int recorded = each.getValue().znode.numChildren();
            if (counted != recorded && (wrong == null || each.getKey().compareTo(wrong) < 0)) {
                wrong = each.getKey();
            }
        }
        return wrong == null ? null : wrong + " has a child count that does not match its children";
    }

    /** Throws if an index or counter does not match the znodes. For tests only: it visits every znode. */
    public void audit() {
        new TreeAudit(entries, ephemerals, emptiedContainers, expiries).run(heapBytes);
        quotas.audit();
    }

    /** Returns the sessions that own ephemeral znodes. */
    public SortedSet<SessionId> owners() {
        return new TreeSet<>(ephemerals.keySet());
    }

    static String parentOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash == 0 ? ROOT : path.substring(0, slash);
    }

    private Entry add(String path, Znode znode) {
        if (path.equals(ROOT)) {
            Entry root = new Entry(path, null, znode);
            entries.put(path, root);
            count(root, 1);
            return root;
        }
        Entry parent = Invariant.present(entries.get(parentOf(path)), "cannot add %s: its parent does not exist", path);
        Entry entry = new Entry(path, parent, znode);
        Entry before = entries.put(path, entry);
        Invariant.check(before == null, "cannot add %s: it already exists", path);
        if (parent.children == null) {
            parent.children = new TreeSet<>();
        }
        parent.children.add(nameOf(path));
        count(entry, 1);
        return entry;
    }

    private void remove(String path, Entry entry) {
        Invariant.check(entries.remove(path) == entry, "cannot remove %s: its entry is not in the tree", path);
        count(entry, -1);
        Entry parent = entry.parent;
        if (parent == null || parent.children == null) {
            throw new Invariant.Broken(path + " is missing from its parent's children");
        }
        parent.children.remove(nameOf(path));
        if (parent.children.isEmpty()) {
            parent.children = null;
        }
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

    static String childOf(String path, String name) {
        return path.equals(ROOT) ? ROOT + name : path + '/' + name;
    }

    /** The depth of the path; 0 for the root. */
    private static int levels(String path) {
        int levels = 0;
        for (int i = 0; i < path.length() && path.length() > 1; i++) {
            levels += path.charAt(i) == '/' ? 1 : 0;
        }
        return levels;
    }

    static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** The size of a name in a reply: its UTF-8 bytes (paths have no surrogates), two quotes and a comma. */
    private static int replyBytes(String name) {
        int bytes = 3;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
        }
        return bytes;
    }
}
