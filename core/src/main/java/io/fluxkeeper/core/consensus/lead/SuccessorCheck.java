package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.LinkedPeer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks whether a follower could be the target of a leader transfer without blocking writes for long. */
final class SuccessorCheck {
    /**
     * The maximum number of transactions by which a successor may lag. A follower within this limit can catch up
     * quickly.
     */
    static final int BEHIND_MAX = 10_000;

    private SuccessorCheck() {}

    /**
     * Explains why a leader transfer is not possible. Returns null if the transfer can start.
     *
     * @param to the successor; null for any
     */
    static @Nullable String whyNot(@Nullable PeerId to, LinkedPeer leader, Map<PeerId, ? extends Follower> followers) {
        if (to != null) {
            return whyNotPeer(to, leader, followers.get(to));
        }
        String last = "there is no other peer";
        for (PeerId other : leader.ensemble.others()) {
            String why = whyNotPeer(other, leader, followers.get(other));
            if (why == null) {
                return null;
            }
            last = why;
        }
        return last;
    }

    private static @Nullable String whyNotPeer(PeerId to, LinkedPeer leader, @Nullable Follower follower) {
        if (to.equals(leader.self())) {
            return "peer " + to + " leads already";
        }
        if (!leader.ensemble.others().contains(to)) {
            return "there is no peer " + to + " in the ensemble; the other peers are " + leader.ensemble.others();
        }
        if (!leader.voterTracker.isVoter(to)) {
            return "peer " + to + " is not a voter, so it cannot become the leader";
        }
        if (follower == null) {
            return "peer " + to + " is not connected to the leader, or is not following it";
        }
        if (!follower.isVoter() || !follower.isServing()) {
            return "peer " + to + " is still catching up with the leader";
        }
        if (follower.isDiskLow()) {
            return "the disk of peer " + to + " is almost full";
        }
        Zxid last = leader.log().last();
        Zxid acked = follower.acked();
        long behind = acked.epoch() == last.epoch() ? last.counter() - acked.counter() : last.counter();
        return behind > BEHIND_MAX ? "peer " + to + " is " + behind + " transactions behind the leader" : null;
    }
}
