package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;

/**
 * Decides which configuration wins when two peers meet and one may have a forced configuration (from unsafe recovery).
 * A forced configuration is provisional until a majority commits a new one: it yields to an ordinary configuration that
 * is serving.
 *
 * @param self this peer
 * @param ours this peer's configuration
 * @param serves whether this peer is part of an established quorum
 * @param promised the highest epoch or ballot that this peer has promised
 */
record Generations(PeerId self, Members ours, boolean serves, long promised) {
    /**
     * Returns the configuration that this peer should use after receiving the message.
     *
     * @param theirs the configuration in the message
     */
    Members after(PeerId from, Greeting greeting, Members theirs) {
        if (isOver(from, greeting, theirs)) {
            return theirs;
        }
        MemberSet other = theirs.settled();
        if (other.equals(ours.settled()) || !other.isForced() && !ours.settled().isForced()) {
            return ours.with(theirs);
        }
        // Never merge across a forced configuration: one side's pending changes mean nothing to the other.
        boolean counts = !other.isForced() || isBelieved(from, greeting, theirs);
        return counts && other.isNewerThan(ours.settled()) ? theirs : ours;
    }

    /**
     * Whether our configuration is forced and obsolete: an ordinary configuration is serving, or the peer that forced
     * ours has abandoned it.
     */
    private boolean isOver(PeerId from, Greeting greeting, Members theirs) {
        MemberSet settled = ours.settled();
        if (!settled.isForced() || theirs.settled().equals(settled)) {
            return false;
        }
        boolean saysOtherwise = settled.peers().contains(from) && greeting.promised() >= settled.leadership();
        return saysOtherwise || greeting.serves() && !theirs.settled().isForced();
    }

    /**
     * Whether to trust a report of a forced configuration. A second-hand report may be stale, because the configuration
     * may have been overruled since. So it is trusted only from the peer that forced it, or after a majority has
     * followed that peer and it has started a membership change to make them voters.
     */
    private boolean isBelieved(PeerId from, Greeting greeting, Members theirs) {
        MemberSet alone = theirs.settled();
        if (serves && !ours.settled().isForced() || alone.peers().contains(self)) {
            return false;
        }
        return alone.peers().contains(from)
                ? greeting.votes()
                : !theirs.begun().isEmpty() && alone.leadership() > promised;
    }

    /** Whether this peer created or followed a forced configuration that {@code next} does not descend from. */
    boolean givesWayTo(Members next) {
        MemberSet alone = ours.settled();
        if (!alone.isForced() || !alone.peers().contains(self) && promised < alone.leadership()) {
            return false;
        }
        MemberSet settled = next.settled();
        return !settled.equals(alone) && (settled.isForced() || !settled.isNewerThan(alone));
    }
}
