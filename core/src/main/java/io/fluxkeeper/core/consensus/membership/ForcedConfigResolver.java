package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;

/**
 * Decides which configuration wins when two peers meet and one may have a forced configuration (from unsafe recovery).
 * A forced configuration is provisional until a majority commits a new one, or the operator changes the members. Until then, it loses to an ordinary
 * configuration whose peers are serving.
 *
 * @param self this peer
 * @param ours this peer's configuration
 * @param serves whether this peer is part of an established quorum
 * @param promised the highest epoch or ballot that this peer has promised
 */
record ForcedConfigResolver(PeerId self, JointConfig ours, boolean serves, long promised) {
    /**
     * Returns the configuration that this peer should use after receiving the message.
     *
     * @param theirs the configuration in the message
     */
    JointConfig resolve(PeerId from, MembershipState peerState, JointConfig theirs) {
        if (isOursObsolete(from, peerState, theirs)) {
            return theirs;
        }
        VoterSet other = theirs.committed();
        if (other.equals(ours.committed())
                || !other.isForced() && !ours.committed().isForced()) {
            return ours.merge(theirs);
        }
        // If either configuration is forced, pick one instead of merging them. The pending membership changes of one
        // configuration do not apply to the other.
        boolean counts = !other.isForced() || isCredible(from, peerState, theirs);
        return counts && other.isNewerThan(ours.committed()) ? theirs : ours;
    }

    /**
     * Whether this peer should drop its forced configuration in favor of the sender's configuration. Returns true if
     * the sender is serving under a configuration that was not forced. Also returns true if the sender created the
     * forced configuration but has since abandoned it.
     */
    private boolean isOursObsolete(PeerId from, MembershipState peerState, JointConfig theirs) {
        VoterSet committed = ours.committed();
        if (!committed.isForced() || theirs.committed().equals(committed)) {
            return false;
        }
        boolean abandoned = committed.peers().contains(from) && peerState.promised() >= committed.leadership();
        return abandoned || peerState.serves() && !theirs.committed().isForced();
    }

    /**
     * Whether to trust the sender's report of a forced configuration. If the sender did not force the configuration
     * itself, the report may be stale, because the configuration may have been overruled since. A report is therefore
     * trusted in two cases only. In the first case, the sender itself forced the configuration. In the second, the
     * report shows that a majority follows the forcing peer, which has started a membership change to make those
     * followers voters.
     */
    private boolean isCredible(PeerId from, MembershipState peerState, JointConfig theirs) {
        VoterSet forced = theirs.committed();
        if (serves && !ours.committed().isForced() || forced.peers().contains(self)) {
            return false;
        }
        return forced.peers().contains(from)
                ? peerState.votes()
                : !theirs.proposed().isEmpty() && forced.leadership() > promised;
    }

    /**
     * Whether adopting {@code next} would overrule this peer's forced configuration (the result of an unsafe recovery).
     * The forced configuration is not overruled if {@code next} keeps it, or replaces it with a newer configuration
     * that is not forced.
     */
    boolean isOverruledBy(JointConfig next) {
        VoterSet forced = ours.committed();
        if (!forced.isForced() || !forced.peers().contains(self) && promised < forced.leadership()) {
            return false;
        }
        VoterSet committed = next.committed();
        return !committed.equals(forced) && (committed.isForced() || !committed.isNewerThan(forced));
    }

    /** Whether {@code next} replaces this peer's forced configuration by one that this peer has not seen arise from it. */
    boolean mayEndGeneration(JointConfig next) {
        VoterSet forced = ours.committed();
        VoterSet committed = next.committed();
        return forced.isForced()
                && !committed.equals(forced.confirmed())
                && ours.voterSets().noneMatch(committed::equals);
    }
}
