package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's watches, by path and connection: those that are good for one event, and those that stay. They have no credit
 * and are never behind: an event is told in the step that changed the znode, before any reply that could show it.
 */
public final class Registrations {
    /** Of all connections of a peer together; each takes about 200 bytes. */
    public static final int MAX = 2_000_000;

    /** What is watched. */
    public enum Subject {
        /** The znode itself, also one that does not exist yet. */
        DATA,
        CHILDREN,
        /** Both, and for good. */
        PERSISTENT,
        /** Each znode of the subtree, and for good. */
        RECURSIVE
    }

    /** Whom an event is told. */
    public interface Output {
        void event(long connection, WatchedEvent event);
    }

    /** What clients may read. */
    public interface Readers {
        /** Whether the client of the connection may be told of a znode with that access control list; it is, if so. */
        boolean mayRead(long connection, String path, List<Acl> acl);
    }

    private record Key(Subject subject, String path) {}

    private final Map<Key, Set<Long>> byKey = new HashMap<>();
    private final Map<Long, Set<Key>> byConnection = new HashMap<>();
    private final Output output;
    private final Readers readers;
    private int size;

    /** Of {@link Subject#RECURSIVE}: without any, nobody looks above a path. */
    private int recursive;

    public Registrations(Output output, Readers readers) {
        this.output = output;
        this.readers = readers;
    }

    public int size() {
        return size;
    }

    /** How many that connection has. */
    public int sizeOf(long connection) {
        return byConnection.getOrDefault(connection, Set.of()).size();
    }

    /** @return false when there are {@link #MAX} already */
    public boolean add(long connection, Subject subject, String path) {
        if (size >= MAX) {
            return false;
        }
        Key key = new Key(subject, path);
        if (byKey.computeIfAbsent(key, k -> new LinkedHashSet<>(2)).add(connection)) {
            byConnection.computeIfAbsent(connection, c -> new HashSet<>()).add(key);
            count(key, 1);
        }
        return true;
    }

    private void count(Key key, int change) {
        size += change;
        recursive += key.subject == Subject.RECURSIVE ? change : 0;
    }

    /** Whether the connection watches any of that there. */
    public boolean has(long connection, Set<Subject> subjects, String path) {
        Set<Key> keys = byConnection.getOrDefault(connection, Set.of());
        return subjects.stream().anyMatch(subject -> keys.contains(new Key(subject, path)));
    }

    /** @return whether there was any of that */
    public boolean remove(long connection, Set<Subject> subjects, String path) {
        boolean found = false;
        for (Subject subject : subjects) {
            Key key = new Key(subject, path);
            Set<Key> keys = byConnection.get(connection);
            if (keys != null && keys.remove(key)) {
                found = true;
                forget(key, connection);
                if (keys.isEmpty()) {
                    byConnection.remove(connection);
                }
            }
        }
        return found;
    }

    public void connectionClosed(long connection) {
        Set<Key> keys = byConnection.remove(connection);
        if (keys != null) {
            keys.forEach(key -> forget(key, connection));
        }
    }

    /** One transaction was applied: tells whoever watches what it changed, operation by operation. */
    public void applied(List<Change> changes) {
        if (size == 0) {
            return;
        }
        for (Change change : changes) {
            String path = change.path().value();
            long zxid = change.zxid().value();
            ZnodePath parent = change.path().parent();
            switch (change.type()) {
                case CREATED ->
                    tell(ofZnode(path), new WatchedEvent(WatchedEvent.Kind.CREATED, path, zxid), change.acl());
                case ACL_CHANGED -> {
                    continue; // no event in ZooKeeper
                }
                case DATA_CHANGED -> {
                    tell(ofZnode(path), new WatchedEvent(WatchedEvent.Kind.DATA_CHANGED, path, zxid), change.acl());
                    continue;
                }
                case DELETED -> {
                    Set<Long> once = ofZnode(path); // also whoever watches both the znode and its children
                    once.addAll(take(new Key(Subject.CHILDREN, path)));
                    tell(once, new WatchedEvent(WatchedEvent.Kind.DELETED, path, zxid), change.acl());
                }
            }
            if (parent != null) {
                String above = parent.value();
                Set<Long> ofChildren = new LinkedHashSet<>(take(new Key(Subject.CHILDREN, above)));
                ofChildren.addAll(look(Subject.PERSISTENT, above));
                tell(ofChildren, new WatchedEvent(WatchedEvent.Kind.CHILDREN_CHANGED, above, zxid), change.otherAcl());
            }
        }
    }

    /** Who is to hear of a change of the znode itself. What was good for one event is used up. */
    private Set<Long> ofZnode(String path) {
        Set<Long> watching = new LinkedHashSet<>(take(new Key(Subject.DATA, path)));
        watching.addAll(look(Subject.PERSISTENT, path));
        for (String at = path; recursive > 0 && !at.isEmpty(); at = at.substring(0, at.lastIndexOf('/'))) {
            watching.addAll(look(Subject.RECURSIVE, at));
        }
        if (recursive > 0 && path.length() > 1) {
            watching.addAll(look(Subject.RECURSIVE, "/"));
        }
        return watching;
    }

    private Set<Long> look(Subject subject, String path) {
        return byKey.getOrDefault(new Key(subject, path), Set.of());
    }

    /** What a client may not read it is not told; what it watched once is used up all the same, as in ZooKeeper. */
    private void tell(Set<Long> connections, WatchedEvent event, @Nullable List<Acl> acl) {
        for (long connection : connections) {
            if (acl == null || readers.mayRead(connection, event.path(), acl)) {
                output.event(connection, event);
            }
        }
    }

    private Set<Long> take(Key key) {
        Set<Long> connections = byKey.remove(key);
        if (connections == null) {
            return Set.of();
        }
        count(key, -connections.size());
        for (Long connection : connections) {
            Set<Key> keys = byConnection.get(connection);
            if (keys != null && keys.remove(key) && keys.isEmpty()) {
                byConnection.remove(connection);
            }
        }
        return connections;
    }

    private void forget(Key key, long connection) {
        Set<Long> there = byKey.get(key);
        if (there != null && there.remove(connection)) {
            count(key, -1);
            if (there.isEmpty()) {
                byKey.remove(key);
            }
        }
    }

    /**
     * Registers again what a client watched at another peer, and tells it at once what has happened since.
     *
     * @return false when there are {@link #MAX} already
     */
    public boolean restore(long connection, Watched watched, ZnodeTree tree) {
        List<WatchedEvent> missed = new ArrayList<>();
        boolean room = true;
        for (String path : watched.data()) {
            Stat stat = stat(tree, path);
            if (stat == null) {
                missed.add(WatchedEvent.missed(WatchedEvent.Kind.DELETED, path));
            } else if (stat.mzxid().isAfter(watched.seen())) {
                missed.add(WatchedEvent.missed(WatchedEvent.Kind.DATA_CHANGED, path));
            } else {
                room &= add(connection, Subject.DATA, path);
            }
        }
        for (String path : watched.absent()) {
            if (stat(tree, path) != null) {
                missed.add(WatchedEvent.missed(WatchedEvent.Kind.CREATED, path));
            } else {
                room &= add(connection, Subject.DATA, path);
            }
        }
        for (String path : watched.children()) {
            Stat stat = stat(tree, path);
            if (stat == null) {
                missed.add(WatchedEvent.missed(WatchedEvent.Kind.DELETED, path));
            } else if (stat.pzxid().isAfter(watched.seen())) {
                missed.add(WatchedEvent.missed(WatchedEvent.Kind.CHILDREN_CHANGED, path));
            } else {
                room &= add(connection, Subject.CHILDREN, path);
            }
        }
        for (String path : watched.persistent()) {
            room &= add(connection, Subject.PERSISTENT, path);
        }
        for (String path : watched.recursive()) {
            room &= add(connection, Subject.RECURSIVE, path);
        }
        for (WatchedEvent event : missed) {
            Znode znode = tree.get(event.path());
            List<Acl> gone = Users.isWithin(event.path()) ? Users.ACL : null; // who is no user is a secret too
            tell(Set.of(connection), event, znode == null ? gone : znode.acl());
        }
        return room;
    }

    private static @Nullable Stat stat(ZnodeTree tree, String path) {
        var znode = tree.get(path);
        return znode == null ? null : znode.stat();
    }

    /**
     * What a client watched, as it says when it comes back.
     *
     * @param seen everything up to there it has been told
     * @param data znodes that existed when they were looked at
     * @param absent znodes that did not
     * @param persistent what was watched for good; nobody is told what happened there meanwhile
     * @param recursive likewise, with all below it
     */
    public record Watched(
            Zxid seen,
            List<String> data,
            List<String> absent,
            List<String> children,
            List<String> persistent,
            List<String> recursive) {
        /** Nothing for good. */
        public Watched(Zxid seen, List<String> data, List<String> absent, List<String> children) {
            this(seen, data, absent, children, List.of(), List.of());
        }
    }
}
