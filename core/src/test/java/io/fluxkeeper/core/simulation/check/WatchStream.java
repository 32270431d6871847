package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * I9, for one watch across all its subscriptions. Every matching change after its start is delivered once and in order,
 * and no earlier change is. While the watch is live, each event precedes any reply on its connection that reflects the
 * change. If the watch delivers the state, each znode must match the model, and the client's copy must be complete at
 * {@code Exact} and at every bookmark. A change is hidden if its znode or an ancestor was unreadable at the time, or
 * has since become unreadable at the sending peer.
 */
public final class WatchStream {
    private final Model model;
    private final String path;
    private final WatchScope scope;
    /** The index of the first change that was neither delivered nor skipped. */
    private int next;

    /** The client's copy of the state; null if it watches only changes. */
    private @Nullable TreeMap<ZnodePath, Zxid> copy;

    private boolean showing;
    private @Nullable ZnodePath shown;

    /** The sending peer has applied at least this zxid. */
    private Zxid peerHas = Zxid.ZERO;

    public WatchStream(Model model, String path, WatchScope scope) {
        this.model = model;
        this.path = path;
        this.scope = scope;
    }

    /** Starts or restarts the stream after that transaction. */
    public void startAfter(Zxid zxid) {
        next = 0;
        while (next < model.events().size() && !model.events().get(next).zxid().isAfter(zxid)) {
            next++;
        }
    }

    /** The items that follow come from a peer that has applied at least that transaction. */
    public void comesFromPeerAt(Zxid zxid) {
        peerHas = zxid;
    }

    public void item(WatchItem item) {
        if (item instanceof WatchItem.Changed changed) {
            int at = dueAt(changed);
            Model.Event due = eventAt(at);
            if (due == null || needsReset(due) || !isShown(due, changed)) {
                throw new Violation("watch events", "%s %s shows %s, due was %s", scope, path, changed, due);
            }
            if (isClosedLater(at, Zxid.max(peerHas, changed.zxid()))) {
                throw new Violation(
                        "watch events", "%s %s shows %s, which has been closed since", scope, path, changed);
            }
            next = at + 1;
            copyChange(changed);
        } else if (item instanceof WatchItem.Reset) {
            showing = true;
            shown = null;
            copy = new TreeMap<>();
        } else if (item instanceof WatchItem.Present present) {
            present(present);
        } else {
            nothingSkippedUpTo(item.zxid(), item.getClass().getSimpleName());
            if (item instanceof WatchItem.Exact) {
                showing = false;
                shown = null;
                startAfter(item.zxid());
            }
            copyIsExactAt(item.zxid());
        }
    }

    private void copyChange(WatchItem.Changed changed) {
        if (copy != null && changed.stat() == null) {
            copy.remove(changed.path());
        } else if (copy != null && changed.stat() != null) {
            copy.put(changed.path(), changed.stat().mzxid());
        }
    }

    private void present(WatchItem.Present present) {
        nothingSkippedUpTo(present.zxid(), "a znode");
        startAfter(present.zxid());
        Model.Node node = model.node(present.path().value(), present.zxid());
        boolean asItWas = node != null
                && shows(node.acl())
                && isListed(present.path().value(), present.zxid())
                && present.stat() != null
                && present.stat().equals(node.stat())
                && Arrays.equals(present.data(), node.data());
        boolean inPlace = wants(present.path().value())
                && (shown == null || present.path().compareTo(shown) > 0);
        if (!showing || !asItWas || !inPlace || copy == null) {
            throw new Violation("state shown", "%s %s: %s behind %s, and it was %s", scope, path, present, shown, node);
        }
        shown = present.path();
        copy.put(present.path(), present.stat().mzxid());
    }

    private void copyIsExactAt(Zxid zxid) {
        TreeMap<ZnodePath, Zxid> expected = new TreeMap<>();
        for (String each : model.paths()) {
            Model.Node node = wants(each) ? model.node(each, zxid) : null;
            if (node != null && shows(node.acl()) && isListed(each, zxid)) {
                expected.put(ZnodePath.of(each), node.stat().mzxid());
            }
        }
        if (copy != null && !copy.equals(expected)) {
            throw new Violation("exact state", "%s %s at %s: %s, not %s", scope, path, zxid, copy, expected);
        }
    }

    /**
     * Checks that no event up to that zxid is outstanding, for a client that has seen that state and has credit left.
     */
    public void nothingDueUpTo(Zxid zxid, String shownBy) {
        Model.Event due = due();
        if (due != null && !needsReset(due)) { // a stream that is being reset may lag
            nothingSkippedUpTo(zxid, shownBy);
        }
    }

    private void nothingSkippedUpTo(Zxid zxid, String shownBy) {
        Model.Event due = due();
        if (due != null && !due.zxid().isAfter(zxid)) {
            throw new Violation(
                    "watch before data", "%s %s: %s shows %s, and %s is due", scope, path, shownBy, zxid, due);
        }
    }

    /** Whether all changes have been delivered. */
    public boolean isComplete() {
        return !showing && due() == null;
    }

    private Model.@Nullable Event due() {
        return eventAt(dueAt(null));
    }

    private Model.@Nullable Event eventAt(int at) {
        return at < model.events().size() ? model.events().get(at) : null;
    }

    /**
     * While the state is being sent, changes to znodes not yet sent are not due. A change whose znode later becomes
     * unreadable is due only if it has actually arrived, because the peer may or may not have applied the revocation.
     */
    private int dueAt(WatchItem.@Nullable Changed arrived) {
        int at = next;
        boolean passedOptional = false;
        for (; at < model.events().size(); at++) {
            Model.Event event = model.events().get(at);
            String changed = event.path();
            boolean known = !showing || shown != null && ZnodePath.of(changed).compareTo(shown) <= 0;
            if (known && (wants(changed) || needsReset(event)) && seenAs(event) != null && wasListed(event)) {
                boolean hasArrived =
                        arrived != null && event.zxid().equals(arrived.zxid()) && event.ordinal() == arrived.ordinal();
                if (hasArrived || !isClosedLater(at, null)) {
                    break;
                }
                passedOptional = true;
            }
            next = showing || passedOptional ? next : at + 1;
        }
        return at;
    }

    /** Whether the event changes the readability of a znode that has children in scope. */
    private boolean needsReset(Model.Event event) {
        return event.type() == null
                && seenAs(event) != null
                && event.change().stat().numChildren() > 0
                && wants(ZnodePath.of(event.path()).child("any").value());
    }

    private boolean wasListed(Model.Event event) {
        return isListed(event.path(), event.zxid());
    }

    /** Whether the client could read all ancestors of a path, up to the watched one, after that transaction. */
    private boolean isListed(String znode, Zxid zxid) {
        for (String at = znode; at.length() > path.length(); ) {
            at = at.substring(0, Math.max(1, at.lastIndexOf('/')));
            Model.Node node = model.node(at, zxid);
            if (node != null && !shows(node.acl())) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether a later change makes an ancestor unreadable, or the znode itself unless the event only reports its
     * removal.
     *
     * @param upTo the zxid that the peer has certainly applied, to find what must be hidden; null to find what may be
     */
    private boolean isClosedLater(int at, @Nullable Zxid upTo) {
        Model.Event event = model.events().get(at);
        ZnodePath changed = ZnodePath.of(event.path());
        boolean itselfCounts = seenAs(event) != EventType.DELETED && !needsReset(event);
        for (Model.Event later : model.events().subList(at + 1, model.events().size())) {
            if (upTo != null && later.zxid().isAfter(upTo)) {
                break;
            }
            // An unreadable znode created at the same path hides the earlier one only while it exists.
            boolean closes = !shows(later.change().acl())
                    && (later.type() == null || upTo == null && later.type() == EventType.CREATED);
            if (closes
                    && later.path().length() >= path.length()
                    && ZnodePath.of(later.path()).contains(changed)
                    && (itselfCounts || !later.path().equals(event.path()))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the anonymous client may read a znode with that ACL. */
    private boolean shows(@Nullable List<Acl> acl) {
        return model.access(List.of()).may(acl, Acl.READ);
    }

    /** The event as the client sees it: a znode exists for a client only while the client may read it. */
    private @Nullable EventType seenAs(Model.Event event) {
        boolean now = shows(event.change().acl());
        if (event.type() != null) {
            return now ? event.type() : null;
        }
        boolean before = shows(event.change().otherAcl());
        return before == now ? null : now ? EventType.CREATED : EventType.DELETED;
    }

    private boolean wants(String changed) {
        String prefix = path.equals("/") ? "/" : path + "/";
        return switch (scope) {
            case ZNODE -> changed.equals(path);
            case CHILDREN ->
                changed.startsWith(prefix)
                        && changed.length() > prefix.length()
                        && changed.indexOf('/', prefix.length()) < 0;
            case SUBTREE -> changed.equals(path) || changed.startsWith(prefix);
        };
    }

    private boolean isShown(Model.Event due, WatchItem.Changed shown) {
        boolean same = due.zxid().equals(shown.zxid())
                && due.ordinal() == shown.ordinal()
                && seenAs(due) == shown.type()
                && due.path().equals(shown.path().value());
        Model.Node node = due.node();
        if (!same || !due.alone()) {
            return same;
        }
        return shown.type() == EventType.DELETED
                ? shown.stat() == null
                : node != null
                        && shown.stat() != null
                        && shown.stat().mzxid().equals(node.stat().mzxid())
                        && shown.stat().version() == node.stat().version()
                        && Arrays.equals(shown.data(), node.data());
    }
}
