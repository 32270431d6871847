package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;

/**
 * What counts when peers meet of which one knows that somebody went on alone. Until a majority has settled new members, such a
 * generation rests on the word of that one peer, and gives way to members that serve.
 *
 * @param self the peer that hears of other members
 * @param ours the members that it knows
 * @param serves whether it is part of an established leadership
 * @param promised the highest epoch, or ballot, that it has promised
 */
record Generations(PeerId self, Members ours, boolean serves, long promised) {
    /** The members that this peer knows after that greeting. @param theirs those that it names */
    Members after(PeerId from, Greeting greeting, Members theirs) {
        if (isOver(from, greeting, theirs)) {
            return theirs;
        }
        MemberSet other = theirs.settled();
        if (other.equals(ours.settled()) || !other.isForced() && !ours.settled().isForced()) {
            return ours.with(theirs);
        }
        // What one generation has begun is nothing to the other.
        boolean counts = !other.isForced() || isBelieved(from, greeting, theirs);
        return counts && other.isNewerThan(ours.settled()) ? theirs : ours;
    }

    /** Whether ours rest on one peer, and a majority serves, or that peer has given them up. */
    private boolean isOver(PeerId from, Greeting greeting, Members theirs) {
        MemberSet settled = ours.settled();
        if (!settled.isForced() || theirs.settled().equals(settled)) {
            return false;
        }
        boolean saysOtherwise = settled.peers().contains(from) && greeting.promised() >= settled.leadership();
        return saysOtherwise || greeting.serves() && !theirs.settled().isForced();
    }

    /**
     * Whoever only heard of a peer that went on alone may have missed that it gave way since. So that is taken from this peer
     * itself, or once a majority has followed it and it has begun to give them votes.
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

    /** Whether this peer went on alone, or followed one that did, and those members do not go on from there. */
    boolean givesWayTo(Members next) {
        MemberSet alone = ours.settled();
        if (!alone.isForced() || !alone.peers().contains(self) && promised < alone.leadership()) {
            return false;
        }
        MemberSet settled = next.settled();
        return !settled.equals(alone) && (settled.isForced() || !settled.isNewerThan(alone));
    }
}
