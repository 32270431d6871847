package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.NaiveTree;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reference model of one stream: it shows each znode while the client may read it and its ancestors up to the watched
 * path. Visibility is decided when an item is sent, because it requires permission both at the time of the change and
 * now.
 */
final class NaiveStream {
    private enum Verdict {
        HIDE,
        SHOW,
        RESET
    }

    /** The expected items in order, without history hashes. */
    final List<WatchItem> items = new ArrayList<>();

    /** The connection that opened the stream. */
    final long connection;

    private final NaivePeer peer;
    private final NaiveHistory history;
    private final ClientRequest.StreamRequest request;
    private final List<Identity> who;
    private final Zxid start;

    /** The index in the history of the next change to examine. */
    private int next;

    private long asked;
    private boolean awaitsDemand = true;
    private boolean resetDue;
    private boolean showing;
    private @Nullable ZnodePath shown;

    NaiveStream(NaivePeer peer, long connection, ClientRequest.StreamRequest request, List<Identity> who) {
        this.peer = peer;
        this.history = peer.history;
        this.connection = connection;
        this.request = request;
        this.who = who;
        start = request.from() == null ? peer.applied : request.from().zxid();
        next = (int) history.entries.stream()
                .filter(entry -> !entry.zxid().isAfter(start))
                .count();
        resetDue = request instanceof ClientRequest.Observe;
        if (request instanceof ClientRequest.Watch) {
            peer.watches(request.path().value(), who);
        }
    }

    /** Called when ACL enforcement is turned on or off. */
    void enforcementChanged() {
        resetDue |= request instanceof ClientRequest.Observe && !who.contains(Identity.SUPER);
    }

    boolean awaitsDemand() {
        return awaitsDemand;
    }

    void demand(long count) {
        asked += count;
        awaitsDemand = false;
        advance();
    }

    /** Adds the items that are due and for which there is credit. */
    void advance() {
        while (!awaitsDemand) {
            boolean changeIsNext = !resetDue && !items.isEmpty() && next < history.entries.size();
            Verdict verdict = changeIsNext ? verdictOn(next) : Verdict.SHOW;
            if (verdict != Verdict.SHOW) {
                resetDue = verdict == Verdict.RESET;
                next++;
            } else if (!changeIsNext && !resetDue && !items.isEmpty() && !showing) {
                return;
            } else if (items.size() == asked) {
                awaitsDemand = true;
            } else if (resetDue) {
                reset();
            } else if (items.isEmpty()) {
                items.add(new WatchItem.Started(start));
            } else if (changeIsNext) {
                showChange(next++);
            } else {
                showNextZnode();
            }
        }
    }

    private void reset() {
        items.add(new WatchItem.Reset(peer.applied));
        resetDue = false;
        showing = true;
        shown = null;
        next = history.entries.size();
    }

    private void showNextZnode() {
        shown = peer.tree.rows.keySet().stream()
                .map(ZnodePath::of)
                .filter(path -> covers(path) && (shown == null || path.compareTo(shown) > 0) && isReachable(path))
                .min(ZnodePath::compareTo)
                .orElse(null);
        if (shown == null) {
            showing = false;
            items.add(new WatchItem.Exact(peer.applied));
            return;
        }
        NaiveTree.Row row = peer.tree.get(shown.value());
        peer.lacks(peer.lackOf(shown.value(), row.acl, who));
        byte[] data = request.data() ? row.data : null;
        items.add(new WatchItem.Present(peer.applied, shown, peer.tree.stat(shown.value()), data));
    }

    private boolean isReachable(ZnodePath path) {
        return mayRead(peer.tree.get(path.value()).acl) && (path.equals(request.path()) || isReachable(path.parent()));
    }

    private void showChange(int index) {
        NaiveHistory.Entry entry = history.entries.get(index);
        NaiveTree.Event event = entry.event();
        boolean last = true;
        for (int i = index + 1;
                i < history.entries.size() && history.entries.get(i).zxid().equals(entry.zxid());
                i++) {
            last &= verdictOn(i) == Verdict.HIDE;
        }
        String lack = peer.lackOf(event.path(), event.acl(), who);
        ZnodePath closed = history.closedAncestor(index, request.path(), acl -> peer.lackOf("", acl, who) == null);
        peer.lacks(lack == null && closed != null ? "READ on " + closed : lack);
        EventType type = seenAs(event);
        boolean gone = type == EventType.DELETED;
        byte[] data = request.data() && !gone ? event.data() : null;
        items.add(new WatchItem.Changed(
                entry.zxid(), entry.ordinal(), last, type, entry.path(), gone ? null : event.stat(), data));
    }

    private Verdict verdictOn(int index) {
        NaiveHistory.Entry entry = history.entries.get(index);
        NaiveTree.Event event = entry.event();
        ZnodePath path = entry.path();
        if (!covers(path) && !path.equals(request.path()) || showing && (shown == null || path.compareTo(shown) > 0)) {
            return Verdict.HIDE;
        }
        ZnodePath closed = history.closedAncestor(index, request.path(), this::mayRead);
        if (closed != null) {
            boolean missed = event.type() == ChangeType.DELETED
                    && closed.equals(path.parent())
                    && mayRead(entry.aclsBefore().get(closed.value()));
            return missed ? Verdict.RESET : Verdict.HIDE;
        }
        EventType type = seenAs(event);
        if (type == null) {
            return Verdict.HIDE;
        }
        if (event.type() == ChangeType.ACL_CHANGED && event.stat().numChildren() > 0 && covers(path.child("any"))) {
            return Verdict.RESET;
        }
        boolean allowed = type == EventType.DELETED || !history.isClosedLater(index, path, this::mayRead);
        return allowed && covers(path) && (showing || wants(type)) ? Verdict.SHOW : Verdict.HIDE;
    }

    private boolean mayRead(@Nullable List<Acl> acl) {
        return peer.access(who).may(acl, Acl.READ);
    }

    private @Nullable EventType seenAs(NaiveTree.Event event) {
        boolean now = mayRead(event.acl());
        if (event.type() != ChangeType.ACL_CHANGED) {
            return now ? EventType.valueOf(event.type().name()) : null;
        }
        return mayRead(event.otherAcl()) == now ? null : now ? EventType.CREATED : EventType.DELETED;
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
