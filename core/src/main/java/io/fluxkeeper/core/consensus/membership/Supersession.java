package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the rejections that tell a peer that the ensemble has continued without it. Without them, a majority that returns after an
 * unsafe recovery would serve as a second ensemble.
 */
public final class Supersession {
    /** How far a peer is behind the configurations that rejections have reported. */
    public enum State {
        NONE,
        /** The ensemble has a newer configuration than any that this peer knows. */
        ACTIVE,
        /** A link has brought that configuration, but this peer still lacks its history. */
        LEFT_BEHIND
    }

    private final PeerId self;
    private final int timeoutTicks;

    /** A forced configuration, which can be a mistake. It counts only while its peer keeps reporting it. */
    private @Nullable VoterSet unconfirmed;

    private long reportedUntil;

    /**
     * The newest committed configuration that one of its own voters has reported in a rejection. A removed voter loses its links before
     * it hears of that commit.
     */
    private @Nullable VoterSet reportedCommit;

    /**
     * A rejection, and the rejected peer's situation.
     *
     * @param linked whether the two peers have a link by now
     * @param agreeing the members that both peers list at the same address
     * @param reachedBefore see {@link VoterTracker#wasReachedAsListedIn}. That address may since lead to another machine, so this counts
     *     only against a provisional generation
     * @param serves whether the peer serves, or is connected to a majority that does
     */
    public record Rejection(
            PeerId from,
            VoterSet voters,
            Set<PeerId> agreeing,
            boolean reachedBefore,
            boolean linked,
            boolean serves) {}

    public Supersession(PeerId self, int timeoutTicks) {
        this.self = self;
        this.timeoutTicks = timeoutTicks;
    }

    /** Returns the configuration that the peer must record as its successor; null if there is none. */
    public @Nullable VoterSet onRejection(Rejection rejection, KnownGeneration known, long now) {
        VoterSet voters = rejection.voters();
        if (!voters.isForced()
                && voters.peers().contains(rejection.from())
                && (reportedCommit == null || voters.isNewerThan(reportedCommit))) {
            reportedCommit = voters;
        }
        JointConfig members = known.members();
        if (rejection.linked() || members == null || !known.isMissed(voters)) {
            return null;
        }
        if (!voters.isForced()) {
            return rejection.agreeing().contains(self) ? null : voters;
        }
        // A peer that has just started waits for the link, or it could elect a leader first and overrule the recovery.
        if (!rejection.serves() || !willLink(rejection, members.quorum())) {
            unconfirmed = voters;
            reportedUntil = now + timeoutTicks;
        }
        return null;
    }

    /** If a quorum still links with the peer of a forced configuration, {@link ForcedConfigResolver} decides. */
    private boolean willLink(Rejection rejection, Quorum quorum) {
        return rejection.reachedBefore()
                || rejection.agreeing().contains(self)
                || quorum.isReachedWhere(id ->
                        id.equals(rejection.from()) || rejection.agreeing().contains(id));
    }

    /** From now on, {@link ForcedConfigResolver} decides on that peer's forced configuration. */
    public void onMembershipState(PeerId from) {
        if (unconfirmed != null && unconfirmed.peers().contains(from)) {
            unconfirmed = null;
        }
    }

    public State state(KnownGeneration known, long now) {
        if (known.isSuperseded() || now < reportedUntil && known.isUnknown(unconfirmed)) {
            return State.ACTIVE;
        }
        return known.isMissed(known.supersededBy()) ? State.LEFT_BEHIND : State.NONE;
    }

    /** The message for the operator of a peer whose state is not {@link State#NONE}. */
    public String note(KnownGeneration known) {
        boolean lasting = known.isMissed(known.supersededBy());
        VoterSet voters = Objects.requireNonNull(lasting ? known.supersededBy() : unconfirmed);
        return "the ensemble has continued without this peer, with the voters " + voters.peers()
                + (voters.peers().contains(self) ? ", whose ids may belong to new machines" : "")
                + ". This peer has stopped serving, and keeps its data, which may have writes that they lack. To continue with this data, stop those voters"
                + (lasting ? " and start this peer once with --accept-loss" : "")
                + ". Otherwise save it with `fluxkeeper backup --allow-stale`, and stop this peer";
    }

    /**
     * Tells the operator whether this peer, which the member list omits, can be stopped. {@code fluxkeeper ensemble} reads this text.
     *
     * @param inUse see {@link VoterTracker#voterSetsInUse}
     */
    public String removalNote(@Nullable JointConfig members, List<VoterSet> inUse) {
        return mayStillVote(members, inUse)
                ? "peer " + self
                        + " is being removed, but a quorum may still need its vote: keep it running until `fluxkeeper ensemble` no longer lists it"
                : "peer " + self + " is no longer a member: stop it, or add it again with `fluxkeeper ensemble " + self
                        + "=HOST:PEERPORT:CLIENTPORT`";
    }

    private boolean mayStillVote(@Nullable JointConfig members, List<VoterSet> inUse) {
        if (members != null && reportedCommit != null && !members.committed().isNewerThan(reportedCommit)) {
            return members.commit(reportedCommit).quorum().voters().contains(self);
        }
        return inUse.stream().anyMatch(set -> set.peers().contains(self));
    }
}
