package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no unsafe recovery or rollback has happened since this peer last took part in the ensemble. Only then
 * does consensus guarantee that every leader has all entries committed here. After {@code --accept-loss} or the
 * rollback of a data directory, a leader may lack some.
 */
final class GenerationCheck {

    private GenerationCheck() {}

    /** @param isSafe tests the epoch or ballot that proposed a configuration; see {@link RolePeer#precedesAnyLoss} */
    static boolean isUnbroken(LinkedPeer peer, LongPredicate isSafe) {
        // A peer whose forced configuration was overruled has lost its vote, and may hold the only copy of the writes
        // made under that configuration.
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
