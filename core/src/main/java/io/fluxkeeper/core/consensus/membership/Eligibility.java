package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import org.jspecify.annotations.Nullable;

/**
 * What a peer may do in consensus, and why. {@link #of} is the only place that decides this. {@code
 * core/docs/internals/membership.md} shows it as a table.
 *
 * @param reason the first rule that applies, which the status explains; null if none does
 */
public record Eligibility(Permission permission, @Nullable Rule reason) {
    /** Each permission includes the ones before it. */
    public enum Permission {
        NONE,
        FOLLOW,
        VOTE,
        LEAD
    }

    /**
     * What a peer knows about itself.
     *
     * @param inConfiguration whether it is a voter of the committed or a proposed configuration
     * @param removed whether the member list omits it
     * @param recoveryPending whether {@code --accept-loss} is waiting for its timeout
     * @param missedRecovery see {@link KnownGeneration#lacksHistory}
     * @param lacksBackup whether its log lacks the backup that the ensemble was bootstrapped from
     * @param claimed whether it is the only voter, and another ensemble lists it as a member
     * @param duplicateId see {@link DuplicateIdGuard}
     */
    public record Facts(
            Algorithm algorithm,
            Membership membership,
            boolean inConfiguration,
            boolean removed,
            boolean recoveryPending,
            Supersession.State supersession,
            boolean missedRecovery,
            boolean lacksBackup,
            boolean claimed,
            boolean duplicateId) {}

    /** The rules, in the order in which the status prefers their explanations. */
    public enum Rule {
        REMOVED,
        RECOVERY_PENDING,
        SUPERSEDED,
        LEFT_BEHIND,
        MISSED_RECOVERY,
        LACKS_BACKUP,
        CLAIMED,
        DUPLICATE_ID,
        NO_ENSEMBLE,
        LEARNER,
        OBSERVER;

        private static final Rule[] ALL = values();

        private boolean appliesTo(Facts facts) {
            Membership membership = facts.membership();
            return switch (this) {
                case REMOVED -> facts.removed();
                case RECOVERY_PENDING -> facts.recoveryPending();
                case SUPERSEDED -> facts.supersession() == Supersession.State.ACTIVE;
                case LEFT_BEHIND -> facts.supersession() == Supersession.State.LEFT_BEHIND;
                case MISSED_RECOVERY -> facts.missedRecovery();
                case LACKS_BACKUP -> facts.lacksBackup() && membership == Membership.FOUNDED;
                case CLAIMED -> facts.claimed();
                case DUPLICATE_ID -> facts.duplicateId();
                case NO_ENSEMBLE -> membership == Membership.NONE || membership == Membership.FOUNDING;
                case LEARNER -> membership == Membership.LEARNER;
                case OBSERVER -> !facts.inConfiguration();
            };
        }

        private Permission limit(Algorithm algorithm) {
            return switch (this) {
                // A quorum may need a removed peer until the configuration has changed too.
                case REMOVED, RECOVERY_PENDING -> Permission.LEAD;
                case LACKS_BACKUP -> Permission.VOTE;
                // A Multi-Paxos candidate copies the longest decided log among its promises, even an abandoned one.
                case LEFT_BEHIND, MISSED_RECOVERY -> algorithm == Algorithm.ZAB ? Permission.VOTE : Permission.FOLLOW;
                case CLAIMED, DUPLICATE_ID, LEARNER, OBSERVER -> Permission.FOLLOW;
                case SUPERSEDED, NO_ENSEMBLE -> Permission.NONE;
            };
        }
    }

    /** The peer gets the lowest permission of all rules that apply. */
    public static Eligibility of(Facts facts) {
        Permission permission = Permission.LEAD;
        Rule reason = null;
        for (Rule rule : Rule.ALL) {
            if (rule.appliesTo(facts)) {
                Permission limit = rule.limit(facts.algorithm());
                permission = limit.compareTo(permission) < 0 ? limit : permission;
                reason = reason == null ? rule : reason;
            }
        }
        return new Eligibility(permission, reason);
    }

    public boolean mayFollow() {
        return permission != Permission.NONE;
    }

    /** Whether the peer takes part in elections. */
    public boolean mayVote() {
        return permission.compareTo(Permission.VOTE) >= 0;
    }

    public boolean mayLead() {
        return permission == Permission.LEAD;
    }

    /** Whether the reason says that the ensemble continues without this peer, which matters more than a role's troubles. */
    public boolean isExcluded() {
        return reason == Rule.REMOVED || reason == Rule.SUPERSEDED || reason == Rule.LEFT_BEHIND;
    }
}
