package io.fluxkeeper.core.consensus.membership;

import org.jspecify.annotations.Nullable;

/**
 * The configurations that a peer has heard of, compared with the history that it has.
 *
 * @param members the peer's configuration; null if it knows none
 * @param supersededBy see {@link PersistedMembership#supersededBy}
 * @param firstMissed the lowest epoch or ballot that may follow an unsafe recovery with which the peer has not synchronised
 */
public record KnownGeneration(
        @Nullable JointConfig members, @Nullable VoterSet supersededBy, long firstMissed) {
    /**
     * Whether the peer has heard of its configuration, but lacks the history in which that was committed. Every true quorum has a peer
     * with that history. Lost peers whose ids were given to new machines have none, although their ids can form a quorum.
     */
    public boolean lacksHistory() {
        return members != null
                && !members.committed().isForced()
                && members.committed().leadership() >= firstMissed;
    }

    /** Like {@link #lacksHistory}, for a generation that is still provisional. */
    public boolean lacksForcedHistory() {
        return members != null
                && members.committed().isForced()
                && members.committed().leadership() >= firstMissed;
    }

    /** Whether the peer has recorded a supersession that only a link or an unsafe recovery can end. */
    public boolean isSuperseded() {
        return isUnknown(supersededBy);
    }

    /** Whether the peer lacks that configuration, or the history in which it was committed. */
    boolean isMissed(@Nullable VoterSet voters) {
        return isUnknown(voters) || voters != null && lacksHistory() && voters.leadership() >= firstMissed;
    }

    /** Whether that configuration is newer than all of the peer's. */
    boolean isUnknown(@Nullable VoterSet voters) {
        return voters != null
                && members != null
                && voters.isNewerThan(members.committed())
                && members.proposed().stream().allMatch(voters::isNewerThan);
    }
}
