package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One watch or observe stream of a client: its scope, its position and its outstanding demand. */
final class Subscription {
    final long id;
    final WatchConnection connection;
    final WatchFilter interest;
    final boolean withData;
    final boolean withStat;

    /** The client's authenticated identities at the time it subscribed. */
    final List<Identity> identities;

    /** Checks the client's read access. The filter is replaced when ACL enforcement is turned on or off. */
    AclFilter aclFilter;

    /**
     * The filter for the ACL dry run, which reports the events that enforcement would hide. While ACLs are enforced,
     * there is no dry run and this filter allows everything.
     */
    AclFilter dryRunFilter = AclFilter.ALLOW_ALL;

    /** The highest zxid that the client has seen. The stream must not send the client a state older than this zxid. */
    Zxid notBefore;

    /** Whether the client's position has been verified to belong to this ensemble's history. */
    boolean historyVerified;

    /** Whether the client gave a position to resume from. If not, the stream starts at the last applied transaction. */
    final boolean resumed;

    /**
     * Whether the client accepts a reset to the current state at any time. If false, and the client resumes from a
     * position in a different history, the stream ends with an error.
     */
    final boolean showsState;

    /**
     * The stream's position in the change log. All matching changes up to this position have been sent. If the client
     * is ahead of this peer, the position lies beyond the end of the log. This field is not updated while the
     * subscription is {@link #live}.
     */
    ChangePosition position;

    /** The number of items that the subscriber has requested and not yet received. */
    long demand;

    /** Whether the first item has been sent. */
    boolean started;

    /**
     * Whether matching changes are pushed as they happen. Otherwise the subscription is a cursor, which reads the
     * change log from {@link #position} at its own pace.
     */
    boolean live;

    /** Whether the stream must send {@code Reset} next, followed by the current state. */
    boolean resetDue;

    /**
     * Whether the stream is sending the current state. In this phase it sends the znodes in path order, interleaved
     * with changes to the znodes that it has already sent.
     */
    boolean sendingState;

    /**
     * The path of the last znode that the stream sent while sending the current state; null if none has been sent yet.
     */
    @Nullable String shown;

    /** The path up to which the stream has read the current state: {@link #shown}, or a later znode that it has skipped. */
    @Nullable String scanned;

    /** The bytes charged to the watch memory budget for storing the paths in {@link #shown} and {@link #scanned}. */
    long shownBytesCharged;

    /**
     * Whether the server calls {@link Watches#itemsSent} when it has written this subscription's items to the socket.
     * If not, the items do not count against the {@link SendBudget}, because nothing would release their bytes.
     */
    boolean flowControlled;

    /** Whether the subscription is waiting for room in the {@link SendBudget}. */
    boolean awaitsBudget;

    /** The size of the last item that did not fit into the {@link SendBudget}. */
    long bytesWanted;

    /** The bytes of send budget reserved for items that have not been emitted yet. */
    long bytesReserved;

    /** Whether the subscription cannot progress until the subscriber requests more items. */
    boolean awaitsDemand = true;

    /**
     * Whether the most recently emitted items are still waiting for their blobs to be read from disk. The cursor pauses
     * until those items have been sent.
     */
    boolean awaitsBlobs;

    /**
     * The number of consecutive periodic checks at which the subscriber was stalled, meaning that it accepted none of
     * its pending items.
     */
    int timesFoundStalled;

    /** The key of the block being loaded from the store for this subscription; null if it is not waiting for one. */
    @Nullable String wantedBlock;

    /**
     * A zxid that the client has already seen but this peer has not applied yet. The subscription waits until the peer
     * applies it. Null if the subscription is not waiting.
     */
    @Nullable Zxid awaitedState;

    /** The zxid of the last item sent. A bookmark is sent only for a higher zxid. */
    Zxid lastSent;

    Subscription(
            long id,
            WatchConnection connection,
            WatchFilter interest,
            boolean withData,
            boolean withStat,
            Zxid notBefore,
            ChangePosition position,
            boolean resumed,
            boolean showsState,
            List<Identity> identities,
            AclFilter aclFilter) {
        this.id = id;
        this.connection = connection;
        this.interest = interest;
        this.withData = withData;
        this.withStat = withStat;
        this.notBefore = notBefore;
        this.position = position;
        this.resumed = resumed;
        this.showsState = showsState;
        this.identities = identities;
        this.aclFilter = aclFilter;
        this.lastSent = position.zxid();
    }

    /** Returns the zxid that this peer must apply before the stream may send the current state to the client. */
    Zxid requiredZxid() {
        return Zxid.max(notBefore, position.zxid());
    }

    boolean mayBeSent() {
        return demand > 0 && !connection.congested;
    }

    /**
     * Whether the cursor may read the change log. A cursor without demand may still read ahead until it finds an item
     * to send.
     */
    boolean mayRead() {
        return !connection.congested && !awaitsDemand;
    }

    /**
     * Returns {@code HIDDEN} if the watch did not ask for the change's event type; otherwise returns the argument. No
     * event type is filtered out while the stream is sending the current state.
     */
    Visibility filtered(Visibility visibility) {
        EventType event = visibility.event();
        return event == null || sendingState || interest.wants(event) ? visibility : Visibility.HIDDEN;
    }

    /**
     * Returns the znode whose ACL would hide the change from this client if ACLs were enforced, or null.
     *
     * @param acls the ACLs along the path of the change
     */
    @Nullable ZnodePath deniedInDryRun(Change change, PathAcls acls) {
        if (!dryRunFilter.allows(change.acl())) {
            return change.path();
        }
        String path = change.path().value();
        int denied = acls.firstDenied(interest.path().value().length(), dryRunFilter::allows);
        return denied < path.length() ? new ZnodePath(path.substring(0, denied)) : null;
    }
}
