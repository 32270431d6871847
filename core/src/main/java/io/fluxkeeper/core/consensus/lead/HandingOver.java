package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.LinkedPeer;
import org.jspecify.annotations.Nullable;

/**
 * An end of leadership in order, when the peer stops, is slow or has a full disk: no proposals; one follower with everything, which
 * is asked to take over; step down.
 *
 * @param <F> the algorithm's followers
 */
final class HandingOver<F extends Follower> {
    /** Of the time for a successor: how much is for the one that was named. Then any will do, since writes wait. */
    private static final int NAMED_SHARE = 2;

    private final LinkedPeer peer;
    private final LeaderRole<F> leading;
    private final int ticksMax;
    /** -1 when none is under way. */
    private long since = -1;

    private @Nullable PeerId to;

    /** For the operator; empty if the operator asked for the hand-over. */
    private String cause = "";

    HandingOver(LinkedPeer peer, LeaderRole<F> leading, int ticksMax) {
        this.peer = peer;
        this.leading = leading;
        this.ticksMax = ticksMax;
    }

    boolean isUnderWay() {
        return since >= 0;
    }

    boolean isOverdue() {
        return isUnderWay() && peer.now() - since > ticksMax;
    }

    /** @param named who is to lead; null for any */
    void begin(@Nullable PeerId named) {
        begin(named, "");
    }

    void begin(@Nullable PeerId named, String why) {
        if (isUnderWay()) {
            return;
        }
        to = named;
        cause = why;
        since = peer.now();
        if (peer.ensemble.others().isEmpty()) {
            end(); // there is nobody to wait for
        }
    }

    void endOfDrain() {
        F successor = isUnderWay() ? successor() : null;
        if (successor != null) {
            String note = "asked peer " + successor.id() + " to take over";
            leading.handOverTo(successor, cause.isEmpty() ? note : note + ", because " + cause);
        }
    }

    /** Of those that hold and know all: with room and not slow, if there is one; the highest id, which wins of equals. */
    private @Nullable F successor() {
        Zxid last = peer.log().last();
        F found = null;
        for (F follower : leading.followers()) {
            if (isWanted(follower)
                    && follower.isVoter()
                    && peer.electorate.counts(follower.id())
                    && follower.isServing()
                    && follower.acked().equals(last)
                    && leading.isToldOf(follower, last)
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
        return to == null || to.equals(follower.id()) || peer.now() - since > ticksMax / NAMED_SHARE;
    }

    /** Leadership ends, this way or another. */
    void end() {
        if (isUnderWay()) {
            since = -1;
            peer.emit(new Effect.HandOverDone());
        }
    }
}
