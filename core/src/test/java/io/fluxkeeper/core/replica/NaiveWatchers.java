package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.NaiveTree;
import io.fluxkeeper.core.watch.WatchedEvent;
import io.fluxkeeper.core.watch.WatchedEvent.Kind;
import io.fluxkeeper.core.watch.ZooKeeperWatches.WatchKind;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A reference model of the events for ZooKeeper clients: checks every watch against every change. */
final class NaiveWatchers {
    private record Watch(long connection, WatchKind subject, String path) {}

    private final NaivePeer peer;
    private final Set<Watch> watches = new LinkedHashSet<>();
    private final Map<Long, List<Identity>> known = new HashMap<>();
    private final TreeMap<Long, List<WatchedEvent>> told = new TreeMap<>();

    /** The index of the current change in the history. */
    private int index;

    NaiveWatchers(NaivePeer peer) {
        this.peer = peer;
    }

    /** Sets a connection's identities. */
    void isKnown(long connection, List<Identity> who) {
        known.put(connection, who);
    }

    void add(long connection, WatchKind subject, String path) {
        watches.add(new Watch(connection, subject, path));
    }

    /** @return whether such a watch existed */
    boolean end(long connection, Set<WatchKind> subjects, String path) {
        return watches.removeIf(
                watch -> watch.connection == connection && subjects.contains(watch.subject) && watch.path.equals(path));
    }

    void closed(long connection) {
        watches.removeIf(watch -> watch.connection == connection);
    }

    /** Returns each connection's events since the last call. */
    TreeMap<Long, List<WatchedEvent>> take() {
        TreeMap<Long, List<WatchedEvent>> taken = new TreeMap<>(told);
        told.clear();
        return taken;
    }

    /** Called after the model has executed a transaction. */
    void applied() {
        index = peer.history.entries.size() - peer.tree.events.size() - 1;
        for (NaiveTree.Event event : peer.tree.events) {
            index++;
            String path = event.path();
            String above = path.substring(0, Math.max(1, path.lastIndexOf('/')));
            switch (event.type()) {
                case CREATED -> tell(Kind.CREATED, path, event.acl(), Set.of(WatchKind.DATA));
                case DATA_CHANGED -> tell(Kind.DATA_CHANGED, path, event.acl(), Set.of(WatchKind.DATA));
                case DELETED -> tell(Kind.DELETED, path, event.acl(), Set.of(WatchKind.DATA, WatchKind.CHILDREN));
                case ACL_CHANGED -> {
                    continue;
                }
            }
            if (event.type() != ChangeType.DATA_CHANGED) {
                tell(Kind.CHILDREN_CHANGED, above, event.otherAcl(), Set.of(WatchKind.CHILDREN));
            }
        }
    }

    private boolean mayListDown(ZnodePath top, List<Identity> who) {
        ZnodePath closed =
                peer.history.closedAncestor(index, top, acl -> peer.access(who).isListed(acl, Acl.READ));
        if (closed != null && !peer.enforced) {
            peer.lacks("READ on " + closed);
        }
        return closed == null || !peer.enforced;
    }

    /** @param once the one-shot watches that the change consumes, even if their client may not see it */
    private void tell(Kind kind, String path, @Nullable List<Acl> acl, Set<WatchKind> once) {
        Set<Long> concerned = new LinkedHashSet<>();
        Map<Long, ZnodePath> deepestRecursive = new HashMap<>();
        for (Watch watch : List.copyOf(watches)) {
            boolean used = watch.path.equals(path) && once.contains(watch.subject);
            boolean stays = watch.subject == WatchKind.PERSISTENT && watch.path.equals(path);
            ZnodePath top = ZnodePath.of(watch.path);
            if (watch.subject == WatchKind.RECURSIVE
                    && kind != Kind.CHILDREN_CHANGED
                    && top.contains(ZnodePath.of(path))) {
                deepestRecursive.merge(watch.connection, top, (a, b) -> a.contains(b) ? b : a);
            }
            if (used) {
                watches.remove(watch);
            }
            if (used || stays) {
                concerned.add(watch.connection);
            }
        }
        deepestRecursive.forEach((connection, top) -> {
            if (!concerned.contains(connection) && mayListDown(top, known.get(connection))) {
                concerned.add(connection);
            }
        });
        for (long connection : concerned) {
            if (peer.access(known.get(connection)).may(acl, Acl.READ)) {
                peer.lacks(peer.lackOf(path, acl, known.get(connection)));
                told.computeIfAbsent(connection, c -> new ArrayList<>())
                        .add(new WatchedEvent(kind, path, peer.applied.value()));
            }
        }
    }
}
