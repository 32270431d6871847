package io.fluxkeeper.core.consensus.paxos;

/**
 * Records a leader's ballot as this peer's <em>synced ballot</em>, once the peer has every value that the leader recovered in
 * phase 1. No other value can be chosen in a lower ballot, so a candidate that learns of the record ignores all votes of
 * lower ballots. A leader serves only when a quorum has the record. Otherwise a later phase 1 could revive a deposed leader's
 * proposal, such as the expiry of a session that this leader has renewed.
 */
final class BallotSync {
    private enum Step {
        RECEIVING_VALUES,
        STORING_VALUES,
        STORING_BALLOT,
        DONE
    }

    private final PaxosPeer peer;
    private final Ballot ballot;
    private Step step = Step.RECEIVING_VALUES;
    private long valuesBatch;

    BallotSync(PaxosPeer peer, Ballot ballot) {
        this.peer = peer;
        this.ballot = ballot;
    }

    /** Notes that every recovered value is now decided here, or accepted under the ballot. */
    void valuesComplete() {
        if (step == Step.RECEIVING_VALUES) {
            step = Step.STORING_VALUES;
            valuesBatch = peer.log.flush();
        }
    }

    /** Continues after a disk write, and returns whether the record has just become durable. */
    boolean advance() {
        // The record's file is replaced before its journal batch is written, so the two cannot share a batch.
        if (step == Step.STORING_VALUES && peer.log.isDurable(valuesBatch)) {
            step = Step.STORING_BALLOT;
            peer.voterTracker.onSynced(ballot.number(), peer);
            peer.log.dropVotesBelow(ballot);
        }
        if (step == Step.STORING_BALLOT && peer.isMembershipDurable()) {
            step = Step.DONE;
            return true;
        }
        return false;
    }

    boolean isDone() {
        return step == Step.DONE;
    }
}
