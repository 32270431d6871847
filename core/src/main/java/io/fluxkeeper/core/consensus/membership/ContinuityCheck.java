package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.LinkedPeer;
import io.fluxkeeper.core.consensus.RolePeer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no unsafe recovery or rollback has happened since this peer last took part in the ensemble. Only then
 * does consensus guarantee that every leader has all entries committed here. After {@code --accept-loss} or the
 * rollback of a data directory, a leader may lack some.
 */
public final class ContinuityCheck {

    private ContinuityCheck() {}

    /**
     * Whether neither this peer nor any connected peer shows a sign of unsafe recovery or rollback.
     *
     * @param isSafe tests the epoch or ballot that proposed a configuration; see {@link RolePeer#precedesAnyLoss}
     */
    public static boolean isUnbroken(LinkedPeer peer, LongPredicate isSafe) {
        // This peer may be a non-voter because its forced configuration (from unsafe recovery) was overruled. In that
        // case it may hold the only copy of the writes made under that configuration.
        if (!peer.bootstrap.isVoter() || !isOrdinary(peer.voterTracker.members(), isSafe)) {
            return false;
        }
        for (PeerId other : peer.linked()) {
            MembershipState peerState = peer.voterTracker.stateOf(other);
            if (peerState == null || !peer.voterTracker.trusts(other)) {
                return false;
            }
            if (peerState.members() != null && !isOrdinary(peerState.members(), isSafe)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isOrdinary(@Nullable JointConfig members, LongPredicate isSafe) {
        return members != null
                && !members.committed().isForced()
                && isSafe.test(members.committed().leadership());
    }
}
