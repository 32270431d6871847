package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One stream of one client: what it is about, how far it has come, and how much it has asked for. */
final class Subscription {
    final long id;
    final Connection connection;
    final Interest interest;
    final boolean withData;
    final boolean withStat;

    /** Everything that was proved of its client when it subscribed. */
    final List<Identity> who;

    /** What it may see, while access control lists are enforced as they are now. */
    Sight sight;

    /** What it could see if they were enforced; everything once they are, since there is nothing to try any more. */
    Sight trial = Sight.FULL;

    /** What it shows of the state is not older: the client has seen this much. */
    Zxid notBefore;

    /** Whether what its client has seen is known to have happened here. */
    boolean proven;

    /** Whether it goes on where an earlier one ended, or begins now. */
    final boolean goesOn;

    /** Whether it may begin with the state at any time; else its client is told why it cannot go on. */
    final boolean showsState;

    /**
     * Everything up to here was sent or was not for it; it lies ahead of this peer when the client has seen more. While
     * it is live it stays where it was when that began.
     */
    ChangePosition position;

    /** Items the subscriber still takes. */
    long demand;

    /** Whether the first item is out. */
    boolean started;

    /**
     * Whether it gets matching changes as they happen. Otherwise it is a cursor: it reads on behind {@link #position},
     * at its own pace.
     */
    boolean live;

    /** Whether it has yet to say {@code Reset} and begin with the state. */
    boolean resetDue;

    /** Whether it shows the state: znodes in order, and changes of those shown. */
    boolean showing;

    /** The last znode shown; null for none yet. */
    @Nullable String shown;

    /** What is charged to the watch budget for {@link #shown}. */
    long shownBytesCharged;

    /** Whether the host reports when its items have been sent, so that they count towards the {@link SendBudget}. */
    boolean flowControlled;

    /** Whether it waits in the {@link SendBudget}. */
    boolean awaitsRoom;

    /** The size of the item for which there was no room. */
    long bytesWanted;

    /** Reserved for items that have not been emitted yet. */
    long bytesReserved;

    /** Whether nothing more can be done for it before it asks for more; so it is at first. */
    boolean awaitsDemand = true;

    /** Whether its last items wait for values from the disk; it reads on when they have left. */
    boolean awaitsValues;

    /** How often in a row it was found to take nothing while there was something for it. */
    int timesFoundStalled;

    /** While it waits for a block of the store, the block's key. */
    @Nullable String wantedBlock;

    /** The state it waits for, since its client has seen more than this peer; null when it does not. */
    @Nullable Zxid awaitedState;

    /** The zxid of the last item sent; a bookmark must be above it. */
    Zxid lastSent;

    Subscription(
            long id,
            Connection connection,
            Interest interest,
            boolean withData,
            boolean withStat,
            Zxid notBefore,
            ChangePosition position,
            boolean goesOn,
            boolean showsState,
            List<Identity> who,
            Sight sight) {
        this.id = id;
        this.connection = connection;
        this.interest = interest;
        this.withData = withData;
        this.withStat = withStat;
        this.notBefore = notBefore;
        this.position = position;
        this.goesOn = goesOn;
        this.showsState = showsState;
        this.who = who;
        this.sight = sight;
        this.lastSent = position.zxid();
    }

    /** What it shows of the state has to be as new as this. */
    Zxid stateNeeded() {
        return Zxid.max(notBefore, position.zxid());
    }

    boolean mayBeSent() {
        return demand > 0 && !connection.congested;
    }

    /** Whether a cursor may read on; it also does so without demand, to find whether there is something for it. */
    boolean mayRead() {
        return !connection.congested && !awaitsDemand;
    }

    /** Applies the filter on event types, which does not apply while the state is sent. */
    Visibility filtered(Visibility visibility) {
        EventType event = visibility.event();
        return event == null || showing || interest.wants(event) ? visibility : Visibility.HIDDEN;
    }

    /**
     * The znode whose ACL would hide a change from this client if ACLs were enforced; null for none.
     *
     * @param acls along the path of the change
     */
    @Nullable ZnodePath deniedInDryRun(Change change, PathAcls acls) {
        if (!trial.shows(change.acl())) {
            return change.path();
        }
        String path = change.path().value();
        int denied = acls.firstDenied(interest.path().value().length(), trial::shows);
        return denied < path.length() ? new ZnodePath(path.substring(0, denied)) : null;
    }
}
