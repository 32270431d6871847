package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.NaiveAccess;
import io.fluxkeeper.core.tree.NaiveTree;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Everything that one stream ought to show: each znode for as long as its client may read it. */
final class NaiveStream {
    /** In order, without history. */
    final List<WatchItem> items = new ArrayList<>();

    /** By the place of an item: what its client lacks to get it once lists count. */
    final Map<Integer, String> lacks = new HashMap<>();

    /** Where it was asked for. */
    final long connection;

    private final NaivePeer peer;
    private final ClientRequest.StreamRequest request;
    private final List<Identity> who;

    NaiveStream(NaivePeer peer, long connection, ClientRequest.StreamRequest request, List<Identity> who) {
        this.peer = peer;
        this.connection = connection;
        this.request = request;
        this.who = who;
        if (request instanceof ClientRequest.Observe) {
            showState();
        } else {
            items.add(new WatchItem.Started(peer.applied));
            if (covers(request.path())) {
                peer.watches(request.path().value(), who);
            }
        }
    }

    /** Lists have begun to count, or do not any more. */
    void enforcementChanged() {
        if (request instanceof ClientRequest.Observe && !who.contains(Identity.SUPER)) {
            showState();
        }
    }

    private void showState() {
        items.add(new WatchItem.Reset(peer.applied));
        List<ZnodePath> paths =
                peer.tree.rows.keySet().stream().map(ZnodePath::of).sorted().toList();
        for (ZnodePath path : paths) {
            NaiveTree.Row row = peer.tree.get(path.value());
            if (covers(path) && peer.access(who).may(row.acl, Acl.READ)) {
                byte[] data = request.data() ? row.data : null;
                lacks.put(items.size(), peer.lackOf(path.value(), row.acl, who));
                items.add(new WatchItem.Present(peer.applied, path, peer.tree.stat(path.value()), data));
            }
        }
        items.add(new WatchItem.Exact(peer.applied));
    }

    /** The last transaction of the model was carried out. */
    void applied() {
        List<NaiveTree.Event> events = peer.tree.events;
        List<WatchItem.Changed> shown = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            NaiveTree.Event event = events.get(i);
            EventType type = seenAs(event);
            ZnodePath path = ZnodePath.of(event.path());
            if (type != null && covers(path) && wants(type)) {
                boolean gone = type == EventType.DELETED;
                byte[] data = request.data() && !gone ? event.data() : null;
                lacks.put(items.size() + shown.size(), peer.lackOf(event.path(), event.acl(), who));
                shown.add(new WatchItem.Changed(peer.applied, i, false, type, path, gone ? null : event.stat(), data));
            }
        }
        for (int i = 0; i < shown.size(); i++) {
            WatchItem.Changed c = shown.get(i);
            boolean last = i == shown.size() - 1;
            items.add(new WatchItem.Changed(c.zxid(), c.ordinal(), last, c.type(), c.path(), c.stat(), c.data()));
        }
    }

    private @Nullable EventType seenAs(NaiveTree.Event event) {
        NaiveAccess reader = peer.access(who);
        boolean now = reader.may(event.acl(), Acl.READ);
        if (event.type() != ChangeType.ACL_CHANGED) {
            return now ? EventType.valueOf(event.type().name()) : null;
        }
        boolean before = reader.may(event.otherAcl(), Acl.READ);
        return before == now ? null : now ? EventType.CREATED : EventType.DELETED;
    }

    private boolean wants(EventType type) {
        return !(request instanceof ClientRequest.Watch watch)
                || watch.types() == null
                || watch.types().contains(type);
    }

    @Override
    public String toString() {
        return request + " by " + who;
    }

    private boolean covers(ZnodePath path) {
        if (!(request instanceof ClientRequest.Watch watch) || watch.scope() == WatchScope.SUBTREE) {
            return request.path().contains(path);
        }
        return watch.scope() == WatchScope.ZNODE
                ? path.equals(watch.path())
                : watch.path().equals(path.parent());
    }
}
