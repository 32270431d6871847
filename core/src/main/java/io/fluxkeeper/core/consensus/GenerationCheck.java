package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the ensemble has followed the ordinary rules since this peer last took part in it. If so, consensus guarantees that
 * every leader has all that is committed here. After {@code --accept-loss} or the rollback of a directory, it does not.
 */
final class GenerationCheck {

    private GenerationCheck() {}

    /** @param isSafe tests the epoch or ballot that began a configuration, as {@link RolePeer#precedesAnyLoss} does */
    static boolean isUnbroken(LinkedPeer peer, LongPredicate isSafe) {
        // A peer whose forced generation gave way has lost its vote, and may have the only copy of that generation's
        // writes.
        if (!peer.founding.isVoter() || !isOrdinary(peer.electorate.members(), isSafe)) {
            return false;
        }
        for (PeerId other : peer.linked()) {
            Greeting greeting = peer.electorate.heardOf(other);
            if (greeting == null || !peer.electorate.trusts(other)) {
                return false;
            }
            if (greeting.members() != null && !isOrdinary(greeting.members(), isSafe)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isOrdinary(@Nullable Members members, LongPredicate isSafe) {
        return members != null
                && !members.settled().isForced()
                && isSafe.test(members.settled().leadership());
    }
}
