package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.LinkedPeer;
import io.fluxkeeper.core.consensus.RolePeer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no unsafe recovery or rollback has happened since this peer last took part in the ensemble. Only if
 * neither has happened does consensus guarantee that every leader has all entries that this peer has committed. After
 * {@code --accept-loss} or the rollback of a data directory, a leader may lack some of those entries.
 */
public final class ContinuityCheck {

    private ContinuityCheck() {}

    /**
     * Returns true if there is no sign of an unsafe recovery or rollback at this peer or any connected peer.
     *
     * @param isSafe tests the epoch or ballot in which a configuration was proposed; see {@link
     * RolePeer#rulesOutMissedRecovery}
     */
    public static boolean isUnbroken(LinkedPeer peer, LongPredicate isSafe) {
        // Return false if this peer is not a voter. It may have lost its vote when an unsafe recovery was overruled. In
        // that case, it may hold the only copy of the writes made after that recovery.
        if (!peer.bootstrap.isVoter()
                || peer.voterTracker.logOrigin() != LogOrigin.CURRENT
                || !isOrdinary(peer.voterTracker.members(), isSafe)) {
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
