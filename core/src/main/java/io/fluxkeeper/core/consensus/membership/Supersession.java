package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.LinkedPeer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a peer from voting and following while it knows that the ensemble has continued without it. Otherwise a majority that
 * returns after an unsafe recovery would serve as a second ensemble. This ends when a link brings the peer a configuration that
 * is at least as new. Even then, the peer {@link LinkedPeer#lacksGeneration cannot lead} until it has followed the new generation.
 */
public final class Supersession {
    private final LinkedPeer peer;
    private final int timeoutTicks;

    /** A forced configuration, which can be a mistake. It counts only while its peer keeps reporting it. */
    private @Nullable VoterSet unconfirmed;

    private long reportedUntil;

    /**
     * The newest committed configuration that one of its own voters has reported in a rejection. A removed voter loses its links before
     * it hears of that commit.
     */
    private @Nullable VoterSet reportedCommit;

    public Supersession(LinkedPeer peer, int timeoutTicks) {
        this.peer = peer;
        this.timeoutTicks = timeoutTicks;
    }

    /** Returns whether the report has superseded this peer, which must then leave its role. */
    public boolean onReport(PeerId from, MembershipReport theirs, boolean serves) {
        VoterSet voters = theirs.voters();
        if (!voters.isForced()
                && voters.peers().contains(from)
                && (reportedCommit == null || voters.isNewerThan(reportedCommit))) {
            reportedCommit = voters;
        }
        if (peer.linkTo(from) != 0 || !isMissed(voters)) {
            return false;
        }
        boolean wasActive = isActive();
        if (!voters.isForced()) {
            if (!theirs.agreesOn(peer.self(), peer.ensemble)) {
                peer.voterTracker.onSuperseded(voters, peer);
            }
        } else if (!serves || !willLink(from, theirs)) {
            // A peer that has just started waits for the link, or it could elect a leader first and overrule the
            // recovery.
            unconfirmed = voters;
            reportedUntil = peer.now() + timeoutTicks;
        }
        return !wasActive && isActive();
    }

    /** From now on, {@link ForcedConfigResolver} decides on that peer's forced configuration. */
    public void onMembershipState(PeerId from) {
        if (unconfirmed != null && unconfirmed.peers().contains(from)) {
            unconfirmed = null;
        }
    }

    /** If a quorum still links with the peer of a forced configuration, {@link ForcedConfigResolver} decides. */
    private boolean willLink(PeerId from, MembershipReport theirs) {
        return theirs.agreesOn(peer.self(), peer.ensemble)
                || peer.voterTracker
                        .quorum()
                        .isReachedWhere(id -> id.equals(from) || theirs.agreesOn(id, peer.ensemble));
    }

    /** Whether only a link or an unsafe recovery can end the supersession. */
    public boolean isConfirmed() {
        return isUnknown(peer.voterTracker.supersededBy());
    }

    public boolean isActive() {
        return successor() != null;
    }

    private @Nullable VoterSet successor() {
        VoterSet confirmed = peer.voterTracker.supersededBy();
        if (isUnknown(confirmed)) {
            return confirmed;
        }
        return peer.now() < reportedUntil && isUnknown(unconfirmed) ? unconfirmed : null;
    }

    private boolean isMissed(VoterSet voters) {
        return isUnknown(voters) || peer.lacksGeneration() && peer.hasMissed(voters.leadership());
    }

    private boolean isUnknown(@Nullable VoterSet voters) {
        JointConfig ours = peer.voterTracker.members();
        return voters != null
                && ours != null
                && voters.isNewerThan(ours.committed())
                && ours.proposed().stream().allMatch(voters::isNewerThan);
    }

    /** Tells the operator whether this peer, which the member list omits, can be stopped. {@code fluxkeeper ensemble} reads this text. */
    public String removalNote() {
        PeerId self = peer.self();
        return mayStillVote()
                ? "peer " + self
                        + " is being removed, but a quorum may still need its vote: keep it running until `fluxkeeper ensemble` no longer lists it"
                : "peer " + self + " is no longer a member: stop it, or add it again with `fluxkeeper ensemble " + self
                        + "=HOST:PEERPORT:CLIENTPORT`";
    }

    private boolean mayStillVote() {
        PeerId self = peer.self();
        JointConfig known = peer.voterTracker.members();
        if (known == null) {
            return peer.voterTracker.isVoter(self);
        }
        if (reportedCommit != null && !known.committed().isNewerThan(reportedCommit)) {
            return known.commit(reportedCommit).quorum().voters().contains(self);
        }
        return peer.voterTracker.voterSetsInUse().stream()
                .anyMatch(set -> set.peers().contains(self));
    }

    /** A message for the operator; empty unless this peer is superseded. */
    public String note() {
        VoterSet recorded = peer.voterTracker.supersededBy();
        boolean lasting = recorded != null && isMissed(recorded);
        VoterSet voters = lasting ? recorded : successor();
        return voters == null
                ? ""
                : "the ensemble has continued without this peer, with the voters " + voters.peers()
                        + (voters.peers().contains(peer.self()) ? ", whose ids may belong to new machines" : "")
                        + ". This peer has stopped serving, and keeps its data, which may have writes that they lack. To continue with this data, stop those voters"
                        + (lasting ? " and start this peer once with --accept-loss" : "")
                        + ". Otherwise save it with `fluxkeeper backup --allow-stale`, and stop this peer";
    }
}
