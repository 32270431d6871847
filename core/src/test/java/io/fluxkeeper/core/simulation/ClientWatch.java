package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.simulation.check.Model;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.simulation.check.WatchStream;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/** A client's watch, across all the subscriptions that resume it at different peers. */
final class ClientWatch {
    final String path;
    final WatchScope scope;
    /** Whether the watch starts with the current state. */
    final boolean observes;

    private final WatchStream stream;
    /** The position to resume from; null to start from now. */
    private @Nullable ChangePosition position;

    /** The last znode received while the initial state is being sent; otherwise null. */
    private @Nullable ZnodePath shown;

    /** Takes effect with the next item, as in the shipped client, because a reset gives no position to resume from. */
    private WatchItem.@Nullable Reset pendingReset;

    /** The last zxid that the client had seen when it subscribed. */
    private Zxid seen = Zxid.ZERO;

    /** 0 if not subscribed. */
    private long subscription;

    private boolean started;
    /** Item counts: requested in total, requested as known to the peer, and received. */
    private long asked;

    private long known;
    private long came;
    /** Whether each event must arrive before any reply that reflects its change. */
    private boolean live;
    /** The demand with which the peer produced items that still wait for a blob. Later demand cannot have kept the watch live. */
    private long demandOfHeldItems = Long.MAX_VALUE;

    /** @param position null to start from now */
    ClientWatch(Model model, String path, WatchScope scope, boolean observes, @Nullable ChangePosition position) {
        this.path = path;
        this.scope = scope;
        this.observes = observes;
        this.position = position;
        stream = new WatchStream(model, path, scope);
    }

    @Nullable ChangePosition position() {
        return position;
    }

    /** Whether the state is still being sent. */
    boolean isShowing() {
        return shown != null;
    }

    /** Resumes after that position; earlier changes need not be delivered. */
    void goesOnAfter(ChangePosition seenBefore) {
        stream.startAfter(seenBefore.zxid());
    }

    /** The request that starts or resumes this watch. */
    ClientRequest.StreamRequest request(@Nullable SessionId session, @Nullable Zxid seen) {
        this.seen = seen == null ? Zxid.ZERO : seen;
        stream.comesFromPeerAt(this.seen);
        ZnodePath top = ZnodePath.of(path);
        return observes
                ? new ClientRequest.Observe(top, null, position, shown, true, session, seen)
                : new ClientRequest.Watch(top, scope, null, null, position, shown, true, true, session, seen);
    }

    boolean isSubscribed() {
        return subscription != 0;
    }

    boolean is(long aSubscription) {
        return aSubscription == subscription;
    }

    long subscription() {
        return subscription;
    }

    void subscribed(long aSubscription) {
        subscription = aSubscription;
        started = false;
        asked = 0;
        known = 0;
        came = 0;
        live = false;
    }

    /** Called when the connection is lost or the subscription is cancelled. */
    void lost() {
        subscription = 0;
        live = false;
        started &= pendingReset == null;
        pendingReset = null;
    }

    void asks(long items) {
        asked += items;
    }

    /** The number of items requested but not yet received. */
    long due() {
        return asked - came;
    }

    /** Called when the peer has processed all its inputs. */
    void drained() {
        known = asked;
    }

    /** Called when the peer ends a batch with items that may be waiting for a blob. */
    void itemsHeld() {
        demandOfHeldItems = Math.min(demandOfHeldItems, known);
    }

    /** Called when the peer has performed the effects of everything up to {@code applied}. */
    void effectsDone(boolean waitsForStore, Zxid applied) {
        demandOfHeldItems = Long.MAX_VALUE;
        live = isSubscribed() && started && known > came && !waitsForStore && !isAheadOf(applied);
    }

    /**
     * Whether the watch is still waiting to start: the peer sends the state only after it has applied what the client
     * has seen.
     */
    private boolean isAheadOf(Zxid applied) {
        ChangePosition from = position;
        return shown != null
                && (seen.isAfter(applied) || from != null && from.zxid().isAfter(applied));
    }

    /** Until the stream has caught up, events may arrive after replies that reflect their changes. */
    void fellBehind() {
        live = false;
    }

    void items(Iterable<WatchItem> items) {
        for (WatchItem item : items) {
            came++;
            if (came > asked) {
                throw new Violation("queue bounds", "watch of %s got %s items and asked for %s", path, came, asked);
            }
            if (item instanceof WatchItem.Started start) {
                if (position == null) {
                    stream.startAfter(start.zxid());
                    position = ChangePosition.after(start.zxid(), start.history());
                }
                started = true;
                continue;
            }
            if (item instanceof WatchItem.Reset reset) {
                started = true;
                pendingReset = reset;
                continue;
            }
            if (pendingReset != null) {
                stream.item(pendingReset);
                pendingReset = null;
            }
            stream.item(item);
            shown = item instanceof WatchItem.Present present
                    ? present.path()
                    : item instanceof WatchItem.Exact ? null : shown;
            position = item instanceof WatchItem.Changed changed && !changed.last()
                    ? new ChangePosition(changed.zxid(), changed.ordinal() + 1, changed.history())
                    : ChangePosition.after(item.zxid(), item.history());
        }
        if (came >= Math.min(known, demandOfHeldItems)) {
            live = false;
        }
    }

    /** Called when a reply on this connection reflects the state at that zxid. */
    void shown(Zxid zxid) {
        if (live && pendingReset == null) {
            stream.nothingDueUpTo(zxid, "a reply");
        }
    }

    boolean isComplete() {
        return started && pendingReset == null && stream.isComplete();
    }

    @Override
    public String toString() {
        return scope + " " + path + " by " + subscription + " at " + position + " asked " + asked + " came " + came
                + (isComplete() ? " complete" : " incomplete");
    }
}
