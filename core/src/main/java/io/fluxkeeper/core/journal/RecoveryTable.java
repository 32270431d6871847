package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.consensus.Membership;

/**
 * Decides what each finding at startup leads to. Recovery inspects the files, asks this table, and carries out the
 * plan; it takes no such decision itself. A directory can have several findings, which are decided in turn.
 */
public final class RecoveryTable {
    /** What is wrong with a data directory. */
    public enum Finding {
        /** The segments or the sync marker of a voter are gone. */
        JOURNAL_FILE_MISSING,
        /** Acknowledged batches are unreadable, but a checkpoint has all their transactions. */
        JOURNAL_DAMAGED_BEHIND_CHECKPOINT,
        JOURNAL_DAMAGED,
        /** The journal is intact, but an earlier startup gave up the vote. */
        VOTE_ALREADY_LOST,
        MEMBERSHIP_FILE_DAMAGED,
        /** The configured peers are no quorum of the stored members. */
        QUORUM_NOT_CONFIGURED,
        /** The state differed from the quorum's. */
        STATE_DISTRUSTED,
        /** The part of the journal that names the state file is lost. */
        STATE_UNNAMED,
        STATE_MISSING,
        STATE_DAMAGED,
        /** The state is newer than the end of the journal. */
        STATE_AHEAD,
        /** The state is older than the beginning of the journal. */
        STATE_BEHIND,
        /** The state and the journal have different histories. */
        STATE_FOREIGN,
        BLOBS_DAMAGED
    }

    /**
     * The circumstances of a finding.
     *
     * @param membership as left by the earlier findings
     * @param alone whether no other peer can restore lost data
     * @param journalDamaged whether the journal itself was found damaged
     * @param journalComplete whether the journal reaches back to the first transaction
     */
    public record Situation(
            Membership membership,
            boolean alone,
            boolean acceptLoss,
            boolean journalDamaged,
            boolean journalComplete) {}

    public enum Vote {
        /** Nothing acknowledged is lost, so the membership stays as it is. */
        UNAFFECTED,
        /** Data is lost, but the peer has never been a member, and so has acknowledged nothing. */
        NEVER_HAD,
        /** The peer becomes a learner until it has recovered its data from the others. */
        GIVEN_UP,
        /** A sole peer goes on with what remains. */
        KEPT_DESPITE_LOSS,
        /** The peer does not start. */
        REFUSE
    }

    /** The state from which the peer starts. */
    public enum Start {
        /** The finding does not decide this. */
        UNCHANGED,
        /** An empty state, to which the whole journal is applied. */
        REBUILT,
        /** The checkpoint at hand; the journal's entries are dropped. */
        THIS_CHECKPOINT,
        /** The newest intact checkpoint of an epoch that this peer has joined, or else {@link #EMPTY}. */
        NEWEST_JOINED,
        /** The newest intact checkpoint, or else {@link #EMPTY}. */
        NEWEST,
        /** An empty state and an empty log. */
        EMPTY
    }

    /** @param repairable whether copying rows and entries from other peers can still restore what was acknowledged */
    public record Plan(Vote vote, Start start, boolean repairable) {}

    /** What becomes of the state files that the peer does not start from. */
    public enum OtherStates {
        /** They may hold the only copy of something, and stay until an operator deletes them. */
        KEEP_ALL,
        /** The abandoned file is kept for the repair. */
        KEEP_DAMAGED,
        DELETE
    }

    private RecoveryTable() {}

    public static Plan decide(Finding finding, Situation situation) {
        boolean accept = situation.acceptLoss();
        Vote lost = afterLoss(situation);
        Vote refuseUnlessAccepted = accept ? Vote.UNAFFECTED : Vote.REFUSE;
        // If the journal is at fault, a checkpoint is worth keeping: it may be newer than any other peer's data.
        Start withoutJournal = accept ? Start.NEWEST : Start.NEWEST_JOINED;
        Start withoutState = accept ? Start.NEWEST : Start.EMPTY;
        Plan stateLost = situation.journalComplete()
                ? new Plan(Vote.UNAFFECTED, Start.REBUILT, true)
                : new Plan(lost, withoutState, true);
        // Files that are intact but do not match were mixed up or rolled back. Nothing says what was acknowledged.
        boolean mismatchIsDamage = situation.journalDamaged();
        return switch (finding) {
            // A missing file is more often an unmounted disk than a loss.
            case JOURNAL_FILE_MISSING, QUORUM_NOT_CONFIGURED -> new Plan(refuseUnlessAccepted, Start.UNCHANGED, true);
            case JOURNAL_DAMAGED_BEHIND_CHECKPOINT -> new Plan(Vote.UNAFFECTED, Start.THIS_CHECKPOINT, true);
            case JOURNAL_DAMAGED -> new Plan(lost, Start.UNCHANGED, true);
            case VOTE_ALREADY_LOST -> new Plan(accept ? lost : Vote.UNAFFECTED, Start.UNCHANGED, true);
            case MEMBERSHIP_FILE_DAMAGED -> new Plan(lost, Start.UNCHANGED, false);
            case STATE_DISTRUSTED -> new Plan(lost, withoutState, false);
            case STATE_UNNAMED, STATE_BEHIND -> new Plan(lost, withoutJournal, true);
            case STATE_MISSING ->
                situation.membership() == Membership.FOUNDED && !accept
                        ? new Plan(Vote.REFUSE, Start.UNCHANGED, true)
                        : stateLost;
            case STATE_DAMAGED -> stateLost;
            case STATE_AHEAD -> new Plan(lost, Start.THIS_CHECKPOINT, mismatchIsDamage);
            case STATE_FOREIGN -> new Plan(lost, withoutState, mismatchIsDamage);
            // A blob's reference has its checksum, so any other peer's copy will do.
            case BLOBS_DAMAGED -> new Plan(situation.alone() ? lost : Vote.UNAFFECTED, Start.UNCHANGED, true);
        };
    }

    private static Vote afterLoss(Situation situation) {
        if (situation.membership() == Membership.NONE) {
            return Vote.NEVER_HAD;
        }
        if (!situation.alone()) {
            return Vote.GIVEN_UP;
        }
        return situation.acceptLoss() ? Vote.KEPT_DESPITE_LOSS : Vote.REFUSE;
    }

    /** Whether damaged blobs are given up instead of being fetched. */
    public static boolean givesUpBlobs(Situation situation) {
        return situation.alone() && situation.acceptLoss();
    }

    /**
     * Whether a peer that is left with nothing reads the intact rows of its damaged state. A member of an ensemble does
     * that after startup instead, when it can also use the other peers' copies.
     */
    public static boolean salvagesRows(Situation situation) {
        return situation.alone() && situation.acceptLoss();
    }

    /** @param situation after the last finding */
    public static OtherStates otherStates(Situation situation) {
        if (situation.acceptLoss()) {
            return OtherStates.KEEP_ALL;
        }
        return situation.membership() == Membership.FOUNDED ? OtherStates.DELETE : OtherStates.KEEP_DAMAGED;
    }
}
