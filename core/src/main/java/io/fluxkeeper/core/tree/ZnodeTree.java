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
 * All znodes, by path. A transaction is computed in a {@link TreePlan}, which leaves the tree as it is, and then
 * installed as a whole. Not for several threads.
 */
public final class ZnodeTree {
    private static final String ROOT = "/";
    private static final String SYSTEM = "/zookeeper";

    /** There from the start and never deleted, in path order; their names are ZooKeeper's. */
    public static final List<String> BUILT_IN = List.of(ROOT, SYSTEM, SYSTEM + "/config", SYSTEM + "/quota");

    /** Iterated nowhere: its order means nothing. */
    private final Map<String, Entry> entries = new HashMap<>();

    /** What each session owns, in path order. */
    private final Map<SessionId, TreeSet<ZnodePath>> ephemerals = new HashMap<>();

    /** Paths of the containers that have had children and have none any more, in order. */
    private final TreeSet<String> leftContainers = new TreeSet<>();

    /** Znodes that the ensemble deletes some time, the next one first. */
    private final TreeSet<Expiry> expiries = new TreeSet<>();

    /** Znodes that are not open to all; without any, nobody's permissions have to be looked at. */
    private int restricted;

    /** Of all entries, as {@link ZnodeHeap} counts. */
    private long heapBytes;

    private final UntoldRows untold = new UntoldRows();

    private final Quotas quotas = new Quotas(entries);
    private final TreeValues values = new TreeValues();

    /**
     * Is told what an installation changes, and gives each znode a hash that the tree keeps for it. Of znodes that are put
     * it is told twice: at once, for the digest, and by {@link #tellRows} for the store, once however often they changed.
     */
    public interface Sink {
        /**
         * @param hashBefore of the znode in its place; 0 when it is added
         * @return its hash
         */
        long znodePut(String path, long hashBefore, Znode znode);

        void znodeRemoved(String path, long hash);

        /** @param added whether there is no such row */
        void znodeRowPut(String path, boolean added, Znode znode);

        void znodeRowRemoved(String path);
    }

    /**
     * A place in the tree: the znode as it is now, and its children's names in order, null for none. It stays as long as
     * there is a znode at its path between transactions, and so does that of its parent.
     */
    static final class Entry {
        /** The one string that everything about this place is known by: who looks for it by that finds it at once. */
        private final String path;

        /** Null for the root. */
        private final @Nullable Entry parent;

        private Znode znode;
        private @Nullable TreeSet<String> children;

        /** As the sink gave it; 0 before it was told of the znode. */
        private long hash;

        private int ephemeralChildren;

        /** Both are kept by {@link UntoldRows}: whether its row is out of date, and whether there is none yet. */
        boolean untold;

        boolean rowless;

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

        Iterator<String> childrenFromTheLast() {
            return children == null ? Collections.emptyIterator() : children.descendingIterator();
        }

        /** Names in order. */
        Set<String> children() {
            return children == null ? Set.of() : children;
        }
    }

    /** One with nothing in it, for {@link #restore}. */
    private ZnodeTree() {}

    /**
     * One with the built-in znodes. As in ZooKeeper they count as children and not as creates, so the root's
     * {@code cversion} starts at -1 and the first sequential child of the root gets number 0.
     */
    public static ZnodeTree withBuiltIns() {
        ZnodeTree tree = new ZnodeTree();
        tree.add(ROOT, Znode.builtIn(1));
        tree.add(SYSTEM, Znode.builtIn(2));
        tree.add(SYSTEM + "/config", Znode.builtIn(0));
        tree.add(SYSTEM + "/quota", Znode.builtIn(0));
        return tree;
    }

    /** An empty one, to be filled by {@link #restore} in path order. */
    public static ZnodeTree toRestore() {
        return new ZnodeTree();
    }

    /** Null when there is none. */
    public @Nullable Znode get(String path) {
        Entry entry = entries.get(path);
        return entry == null ? null : entry.znode;
    }

    /** Null when there is none. */
    @Nullable Entry entry(String path) {
        return entries.get(path);
    }

    public int size() {
        return entries.size();
    }

    /** Whether any znode has an access control list. */
    public boolean hasAcls() {
        return restricted != 0;
    }

    /** How many znodes have an access control list. */
    public int aclCount() {
        return restricted;
    }

    /** Limits of parts of the tree, and what counts for them; a view. */
    public Quotas quotas() {
        return quotas;
    }

    public TreeValues values() {
        return values;
    }

    private static int restricted(Znode znode) {
        return znode.acl() == null ? 0 : 1;
    }

    /** What all znodes take of the heap, about. */
    public long heapBytes() {
        return heapBytes;
    }

    /** What one znode adds to {@link #heapBytes}. */
    public static long heapBytesOf(String path, Znode znode) {
        return ZnodeHeap.bytes(path, znode, 0);
    }

    /** Of all sessions. */
    public int ephemeralCount() {
        return ephemerals.values().stream().mapToInt(TreeSet::size).sum();
    }

    public int ephemeralCount(SessionId session) {
        TreeSet<ZnodePath> owned = ephemerals.get(session);
        return owned == null ? 0 : owned.size();
    }

    /** What the session owns, in path order; a view. */
    public SortedSet<ZnodePath> ephemeralsOf(SessionId session) {
        TreeSet<ZnodePath> owned = ephemerals.get(session);
        return owned == null ? new TreeSet<>() : owned;
    }

    /**
     * Containers that have had children and have none any more, in the order of their paths as strings.
     *
     * @param after only those behind this path; empty from the first
     * @param limit most to give
     */
    public List<String> leftContainers(String after, int limit) {
        return leftContainers.tailSet(after, false).stream().limit(limit).toList();
    }

    /** A znode, and when it may be deleted. */
    public record Expiry(long atMillis, String path) implements Comparable<Expiry> {
        /** Before all others. */
        public static final Expiry FIRST = new Expiry(Long.MIN_VALUE, "");

        @Override
        public int compareTo(Expiry other) {
            int byTime = Long.compare(atMillis, other.atMillis);
            return byTime != 0 ? byTime : path.compareTo(other.path);
        }
    }

    /**
     * Znodes whose time to live is over, in order.
     *
     * @param after only those behind this one
     * @param limit most to give
     */
    public List<Expiry> expired(long timeMillis, Expiry after, int limit) {
        return expiries.tailSet(after, false).stream()
                .limit(limit)
                .takeWhile(expiry -> expiry.atMillis() <= timeMillis)
                .toList();
    }

    /** A plan for one transaction. */
    public TreePlan plan(Zxid zxid, long timeMillis, SessionId session, int ephemeralsMax) {
        return new TreePlan(this, zxid, timeMillis, session, ephemeralsMax);
    }

    /** Makes what was planned true. Anything thrown here leaves the tree half changed: the peer must stop. */
    public void install(TreePlan plan, Sink sink) {
        plan.forEachChanged((path, entry, after) -> {
            Znode before = entry == null ? null : entry.znode;
            if (after != null) {
                put(path, entry, after, sink);
            } else if (entry != null) {
                remove(path, entry);
                sink.znodeRemoved(path, entry.hash);
                untold.removed(entry, sink);
            }
            trackOwner(path, before, after);
            trackContainer(path, before, after);
            trackExpiry(path, before, after);
            quotas.changed(path, after);
        });
    }

    @SuppressWarnings("ReferenceEquality") // a znode keeps its list unless the ACL is set
    private void put(String path, @Nullable Entry there, Znode znode, Sink sink) {
        Entry entry = there == null ? add(path, znode) : there;
        Znode before = entry.znode;
        untold.put(entry, there == null, znode);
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

    /** Adds a znode to the totals of the tree and its quotas. @param sign -1 to subtract it */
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
        // A transaction that deletes both may remove the parent first.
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

    /** Tells which rows of znodes there are to write since it was last asked. */
    public void tellRows(Sink sink) {
        untold.tell(sink);
    }

    /** How many rows {@link #tellRows} would tell of, at most. */
    public int untoldRows() {
        return untold.count();
    }

    /** Of the data in those rows. */
    public long untoldBytes() {
        return untold.bytes();
    }

    /** Tells the sink of the built-in znodes, which it has not been told of. */
    public void tellOfBuiltIns(Sink sink) {
        for (String path : BUILT_IN) {
            Entry entry = Invariant.present(entries.get(path), "%s is not there", path);
            entry.hash = sink.znodePut(entry.path, 0, entry.znode);
            untold.put(entry, true, entry.znode);
        }
    }

    /** What {@link #children} found. @param names in order @param more whether names follow behind the last one */
    public record Listing(List<String> names, boolean more) {}

    /**
     * Names of the children of a znode that exists.
     *
     * @param after only names behind this one; null from the first
     * @param limit most names to give
     * @param bytesMax bytes the names may take in a reply; one name is given in any case, so that paging goes on
     */
    public Listing children(String path, @Nullable String after, int limit, int bytesMax) {
        Invariant.check(entries.containsKey(path), "children were asked of %s, which is not there", path);
        return page(behind(namesBelow(path), after).iterator(), limit, bytesMax);
    }

    /**
     * As {@link #children}, of an earlier moment, whether or not the znode is still there: of the names that are there
     * now, those {@code created} since are left out, and those {@code deleted} since are added.
     */
    public Listing childrenBefore(
            String path,
            @Nullable String after,
            int limit,
            int bytesMax,
            Set<String> created,
            NavigableSet<String> deleted) {
        Iterator<String> present = behind(namesBelow(path), after).iterator();
        Iterator<String> gone = behind(deleted, after).iterator();
        return page(new EarlierNames(present, created, gone), limit, bytesMax);
    }

    private NavigableSet<String> namesBelow(String path) {
        Entry entry = entries.get(path);
        return entry == null || entry.children == null ? new TreeSet<>() : entry.children;
    }

    private static NavigableSet<String> behind(NavigableSet<String> names, @Nullable String after) {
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
     * The next znode of a subtree, in the order of paths.
     *
     * @param after the path behind which to look; it need not exist (any more); null to begin with {@code top} itself
     * @param depth levels below {@code top} that belong to it
     * @return null when there is none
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
     * How many znodes are below it. Of the root it is known; else each of them is looked at, up to {@code max}.
     *
     * @param shown whether those below a znode count; of the root, all do
     * @return any greater number if there are more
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
     * Puts a stored znode in its place.
     *
     * @param hash as a {@link Sink} would give it
     * @return what is wrong with it; null for nothing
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

    /** What is wrong with the whole of what was restored; null for nothing. */
    public @Nullable String whatIsWrong() {
        for (String path : BUILT_IN) {
            if (!entries.containsKey(path)) {
                return path + " is missing";
            }
        }
        String wrong = null; // the least of all, so that the message does not depend on the map's order
        for (Map.Entry<String, Entry> each : entries.entrySet()) {
            TreeSet<String> children = each.getValue().children;
            int counted = children == null ? 0 : children.size();
            int recorded = each.getValue().znode.numChildren();
            if (counted != recorded && (wrong == null || each.getKey().compareTo(wrong) < 0)) {
                wrong = each.getKey();
            }
        }
        return wrong == null ? null : wrong + " has not as many children as it says";
    }

    /** Throws unless all that it keeps in more than one way agrees. It looks at every znode: for tests. */
    public void audit() {
        new TreeAudit(entries, ephemerals, leftContainers, expiries).run(heapBytes);
        quotas.audit();
    }

    /** Sessions that own something, in order. */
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
        Entry parent = Invariant.present(entries.get(parentOf(path)), "%s was put below nothing", path);
        Entry entry = new Entry(path, parent, znode);
        Entry before = entries.put(path, entry);
        Invariant.check(before == null, "%s was added where there is one", path);
        if (parent.children == null) {
            parent.children = new TreeSet<>();
        }
        parent.children.add(nameOf(path));
        count(entry, 1);
        return entry;
    }

    private void remove(String path, Entry entry) {
        Invariant.check(entries.remove(path) == entry, "%s was removed from a place that it has not", path);
        count(entry, -1);
        Entry parent = entry.parent;
        if (parent == null || parent.children == null) {
            throw new Invariant.Broken(path + " was no child of its parent");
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
            TreeSet<ZnodePath> owned =
                    Invariant.present(ephemerals.get(old), "session %s owns %s, but it owns nothing", old, path);
            Invariant.check(owned.remove(znode), "%s was not known to its session %s", path, old);
            if (owned.isEmpty()) {
                ephemerals.remove(old);
            }
        }
        if (now.value() != 0) {
            boolean added =
                    ephemerals.computeIfAbsent(now, session -> new TreeSet<>()).add(znode);
            Invariant.check(added, "%s was known to session %s before it was created", path, now);
        }
    }

    private void trackContainer(String path, @Nullable Znode before, @Nullable Znode after) {
        boolean wasLeft = before != null && before.isLeftContainer();
        boolean isLeft = after != null && after.isLeftContainer();
        if (isLeft != wasLeft) {
            boolean changed = isLeft ? leftContainers.add(path) : leftContainers.remove(path);
            Invariant.check(changed, "it was not known whether the container %s is left", path);
        }
    }

    private void trackExpiry(String path, @Nullable Znode before, @Nullable Znode after) {
        Long was = before == null ? null : before.expiresAt();
        Long is = after == null ? null : after.expiresAt();
        if (!Objects.equals(was, is)) {
            boolean known = was == null || expiries.remove(new Expiry(was, path));
            Invariant.check(known, "it was not known when %s expires", path);
            if (is != null) {
                expiries.add(new Expiry(is, path));
            }
        }
    }

    static String childOf(String path, String name) {
        return path.equals(ROOT) ? ROOT + name : path + '/' + name;
    }

    /** Levels below the root. */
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

    /** UTF-8 bytes (no path holds a surrogate), two quotes and a comma. */
    private static int replyBytes(String name) {
        int bytes = 3;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
        }
        return bytes;
    }
}
