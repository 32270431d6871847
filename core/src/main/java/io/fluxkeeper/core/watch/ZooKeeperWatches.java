package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper-style watches, both one-shot and persistent, indexed by path and by connection. They have no flow control
 * and never lag: an event is emitted in the step that changes the znode, before any reply that could reveal the change.
 */
public final class ZooKeeperWatches {
    /** The kind of watch. */
    public enum WatchKind {
        /** A one-shot watch on the znode itself, which need not exist yet. */
        DATA,
        CHILDREN,
        /** A persistent watch on the znode and its list of children. */
        PERSISTENT,
        /** A persistent watch on every znode of the subtree. */
        RECURSIVE
    }

    /** Receives the events for each connection. */
    public interface Output {
        void event(long connection, WatchedEvent event);
    }

    /** Checks the read permissions of clients. */
    public interface ReadAuthorizer {
        /** Whether the client may be notified about a znode with this ACL. If so, the caller sends the event. */
        boolean mayRead(long connection, String path, List<Acl> acl);

        /**
         * Returns a test for whether an ACL allows the client to read.
         *
         * @param enforced if false, only the ACL that protects user accounts is checked
         */
        Predicate<List<Acl>> permissions(long connection, boolean enforced);

        boolean enforcesAcls();

        /** Whether an unreadable znode hides the events of its descendants. In ZooKeeper, it does not. */
        boolean hidesDescendants();

        /**
         * Reports that this znode's ACL would have hidden a descendant's event from the client if ACLs were enforced.
         */
        void wouldHide(long connection, String path);
    }

    private final ZooKeeperWatchTable table;
    private final Output output;
    private final ReadAuthorizer readers;

    public ZooKeeperWatches(Output output, ReadAuthorizer readers, WatchBudget budget) {
        this.output = output;
        this.readers = readers;
        this.table = new ZooKeeperWatchTable(budget);
    }

    /** How many one-time watches, each on another path of this length, one client can have in a budget of this size. */
    public static long watchesIn(long budgetBytes, int pathLength) {
        return FairShare.unreserved(budgetBytes) / bytesOfWatch(pathLength);
    }

    /** The memory of a one-time watch that shares its path with no other. */
    public static long bytesOfWatch(int pathLength) {
        return ZooKeeperWatchTable.bytesIfAlone(WatchKind.DATA, "/".repeat(pathLength));
    }

    public int size() {
        return table.size();
    }

    public ServerReply.Overview.WatchStats dataWatches() {
        return table.dataWatches();
    }

    /** The number of watches that the connection has. */
    public int sizeOf(long connection) {
        return table.sizeOf(connection);
    }

    /** Lists up to {@code limit} of the connection's watches, in no particular order. */
    public List<WatchedPath> pathsOf(long connection, int limit) {
        return table.pathsOf(connection, limit);
    }

    /** Adds a watch. Returns false if the watch budget has no room for it. */
    public boolean add(long connection, WatchKind subject, String path) {
        return table.add(connection, subject, path);
    }

    /** Whether the connection has a watch of any of these kinds on the path. */
    public boolean has(long connection, Set<WatchKind> subjects, String path) {
        return subjects.stream().anyMatch(subject -> table.has(connection, subject, path));
    }

    /** Removes the connection's watches of these kinds on the path, and returns whether there were any. */
    public boolean remove(long connection, Set<WatchKind> subjects, String path) {
        boolean found = false;
        for (WatchKind subject : subjects) {
            found |= table.remove(connection, subject, path);
        }
        return found;
    }

    public void connectionClosed(long connection) {
        table.removeAll(connection);
    }

    /**
     * Fires the watches for an applied transaction, change by change. Both {@code tree} and {@code log} must already
     * contain the transaction.
     */
    public void applied(List<Change> changes, ZnodeTree tree, ChangeLog log) {
        if (table.size() == 0) {
            return;
        }
        for (Change change : changes) {
            String path = change.path().value();
            long zxid = change.zxid().value();
            ZnodePath parent = change.path().parent();
            switch (change.type()) {
                case CREATED ->
                    fire(
                            recipientsOf(change, tree, log),
                            new WatchedEvent(WatchedEvent.Kind.CREATED, path, zxid),
                            change.acl());
                case ACL_CHANGED -> {
                    continue; // ZooKeeper sends no watch event for an ACL change
                }
                case DATA_CHANGED -> {
                    fire(
                            recipientsOf(change, tree, log),
                            new WatchedEvent(WatchedEvent.Kind.DATA_CHANGED, path, zxid),
                            change.acl());
                    continue;
                }
                case DELETED -> {
                    Set<Long> once = recipientsOf(change, tree, log); // a set, so that each watcher gets one event
                    table.trigger(WatchKind.CHILDREN, path, once);
                    fire(once, new WatchedEvent(WatchedEvent.Kind.DELETED, path, zxid), change.acl());
                }
            }
            if (parent != null) {
                String above = parent.value();
                Set<Long> ofChildren = new LinkedHashSet<>();
                table.trigger(WatchKind.CHILDREN, above, ofChildren);
                table.trigger(WatchKind.PERSISTENT, above, ofChildren);
                fire(ofChildren, new WatchedEvent(WatchedEvent.Kind.CHILDREN_CHANGED, above, zxid), change.otherAcl());
            }
        }
    }

    /** Returns the connections to notify about a change to the znode itself, and removes their one-shot watches. */
    private Set<Long> recipientsOf(Change change, ZnodeTree tree, ChangeLog log) {
        String path = change.path().value();
        Set<Long> watching = new LinkedHashSet<>();
        table.trigger(WatchKind.DATA, path, watching);
        table.trigger(WatchKind.PERSISTENT, path, watching);
        if (!table.hasRecursive()) {
            return watching;
        }
        if (!readers.hidesDescendants() && !Users.isWithin(path) || !PathAcls.exist(tree, log.acls())) {
            table.forEachRecursive(path, (connection, top) -> watching.add(connection));
            return watching;
        }
        // A connection may have recursive watches on several ancestors. Keep only the deepest one, because the client
        // needs read access only from the watched znode downwards.
        Map<Long, Integer> deepestWatch = new LinkedHashMap<>();
        table.forEachRecursive(path, deepestWatch::put);
        if (!deepestWatch.isEmpty()) {
            PathAcls acls = PathAcls.since(change, tree, log.acls());
            deepestWatch.forEach((connection, top) -> {
                if (!watching.contains(connection) && mayListDownTo(connection, path, top, acls)) {
                    watching.add(connection);
                }
            });
        }
        return watching;
    }

    /**
     * Whether the client may list every ancestor of the path, from the watched znode down to the path's parent. If not,
     * an event would reveal a name that the client cannot otherwise see.
     *
     * @param top the length of the watched znode's path
     */
    private boolean mayListDownTo(long connection, String path, int top, PathAcls acls) {
        boolean enforced = readers.enforcesAcls();
        Predicate<List<Acl>> allows = readers.permissions(connection, enforced);
        if (acls.firstDenied(top, allows) < path.length()) {
            return false;
        }
        int deniedOnceEnforced =
                enforced ? PathAcls.NONE : acls.firstDenied(top, readers.permissions(connection, true));
        if (deniedOnceEnforced < path.length()) {
            readers.wouldHide(connection, path.substring(0, deniedOnceEnforced));
        }
        return true;
    }

    /**
     * Notifies the clients that may read the znode. A client without read access gets no event, but its one-shot watch
     * is still used up, as in ZooKeeper.
     */
    private void fire(Set<Long> connections, WatchedEvent event, @Nullable List<Acl> acl) {
        for (long connection : connections) {
            if (acl == null || readers.mayRead(connection, event.path(), acl)) {
                output.event(connection, event);
            }
        }
    }

    /**
     * Re-registers the watches of a reconnecting client, and immediately fires those whose znodes have changed.
     *
     * @return false if the watch budget has no room for all of them
     */
    public boolean restore(long connection, RestoredWatches watched, ZnodeTree tree) {
        List<WatchedEvent> missed = new ArrayList<>();
        boolean allAdded = true;
        for (String path : watched.data()) {
            Stat stat = stat(tree, path);
            if (stat == null) {
                missed.add(WatchedEvent.missed(WatchedEvent.Kind.DELETED, path));
            } else if (stat.mzxid().isAfter(watched.seen())) {
                missed.add(WatchedEvent.missed(WatchedEvent.Kind.DATA_CHANGED, path));
            } else {
                allAdded &= add(connection, WatchKind.DATA, path);
            }
        }
        for (String path : watched.absent()) {
            if (stat(tree, path) != null) {
                missed.add(WatchedEvent.missed(WatchedEvent.Kind.CREATED, path));
            } else {
                allAdded &= add(connection, WatchKind.DATA, path);
            }
        }
        for (String path : watched.children()) {
            Stat stat = stat(tree, path);
            if (stat == null) {
                missed.add(WatchedEvent.missed(WatchedEvent.Kind.DELETED, path));
            } else if (stat.pzxid().isAfter(watched.seen())) {
                missed.add(WatchedEvent.missed(WatchedEvent.Kind.CHILDREN_CHANGED, path));
            } else {
                allAdded &= add(connection, WatchKind.CHILDREN, path);
            }
        }
        for (String path : watched.persistent()) {
            allAdded &= add(connection, WatchKind.PERSISTENT, path);
        }
        for (String path : watched.recursive()) {
            allAdded &= add(connection, WatchKind.RECURSIVE, path);
        }
        for (WatchedEvent event : missed) {
            Znode znode = tree.get(event.path());
            // If the path names a user account that does not exist, still apply the ACL that protects accounts.
            // Otherwise the event would reveal that there is no such user.
            List<Acl> gone = Users.isWithin(event.path()) ? Users.ACL : null;
            fire(Set.of(connection), event, znode == null ? gone : znode.acl());
        }
        return allAdded;
    }

    private static @Nullable Stat stat(ZnodeTree tree, String path) {
        var znode = tree.get(path);
        return znode == null ? null : znode.stat();
    }

    /**
     * The watches that a client reports when it reconnects.
     *
     * @param seen the last zxid that the client has seen
     * @param data data watches on znodes that existed
     * @param absent watches on znodes that did not exist
     * @param persistent persistent watches; missed events are not replayed for them
     * @param recursive persistent recursive watches; missed events are not replayed for them
     */
    public record RestoredWatches(
            Zxid seen,
            List<String> data,
            List<String> absent,
            List<String> children,
            List<String> persistent,
            List<String> recursive) {
        /** Creates a set of one-shot watches only. */
        public RestoredWatches(Zxid seen, List<String> data, List<String> absent, List<String> children) {
            this(seen, data, absent, children, List.of(), List.of());
        }
    }
}
