package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.LinkedPeer;
import org.jspecify.annotations.Nullable;

/**
 * Leader transfer: a graceful end of leadership, for example when the peer is shutting down, is slow or has a full
 * disk. The leader stops accepting proposals, waits for a follower to catch up completely, asks it to take over, and
 * steps down.
 *
 * @param <F> the algorithm's follower type
 */
final class LeaderTransfer<F extends Follower> {
    /**
     * Divides the leader transfer timeout to give the time to wait for the preferred successor. After that time, the
     * leader picks any caught-up follower, so that writes are not blocked for longer.
     */
    private static final int PREFERRED_TIMEOUT_DIVISOR = 2;

    private final LinkedPeer peer;
    private final LeaderRole<F> leading;
    private final int ticksMax;
    /** The tick at which the leader transfer started; -1 if none is in progress. */
    private long since = -1;

    private @Nullable PeerId to;

    /**
     * The reason for the transfer, shown to the operator. May be empty, for example if the operator requested the
     * transfer.
     */
    private String cause = "";

    LeaderTransfer(LinkedPeer peer, LeaderRole<F> leading, int ticksMax) {
        this.peer = peer;
        this.leading = leading;
        this.ticksMax = ticksMax;
    }

    boolean isInProgress() {
        return since >= 0;
    }

    boolean isOverdue() {
        return isInProgress() && peer.now() - since > ticksMax;
    }

    /**
     * Starts a leader transfer, unless one is already in progress.
     *
     * @param preferred the preferred successor; null for any
     */
    void begin(@Nullable PeerId preferred) {
        begin(preferred, "");
    }

    void begin(@Nullable PeerId preferred, String why) {
        if (isInProgress()) {
            return;
        }
        to = preferred;
        cause = why;
        since = peer.now();
        if (peer.ensemble.others().isEmpty()) {
            end(); // no other peer can take over
        }
    }

    void endOfBatch() {
        F successor = isInProgress() ? successor() : null;
        if (successor != null) {
            String note = "asked peer " + successor.id() + " to take over";
            leading.transferTo(successor, cause.isEmpty() ? note : note + ", because " + cause);
        }
    }

    /**
     * Picks a voter that has acknowledged the leader's whole log and knows that all of it is committed. Prefers a voter
     * with enough free disk space, and then a voter that is not slow. The highest id breaks a tie, as it does in an
     * election.
     */
    private @Nullable F successor() {
        Zxid last = peer.log().last();
        F found = null;
        for (F follower : leading.followers()) {
            if (isWanted(follower)
                    && follower.isVoter()
                    && peer.voterTracker.isVoter(follower.id())
                    && follower.isServing()
                    && follower.acked().equals(last)
                    && leading.knowsCommitted(follower, last)
                    && (found == null || rank(follower) >= rank(found))) {
                found = follower;
            }
        }
        return found;
    }

    private int rank(F follower) {
        return (follower.isDiskLow() ? 0 : 2) + (leading.isSlow(follower) ? 0 : 1);
    }

    private boolean isWanted(F follower) {
        return to == null || to.equals(follower.id()) || peer.now() - since > ticksMax / PREFERRED_TIMEOUT_DIVISOR;
    }

    /** Ends the leader transfer, whether or not it succeeded. */
    void end() {
        if (isInProgress()) {
            since = -1;
            peer.emit(new Effect.LeaderTransferDone());
        }
    }
}
