package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.lead.Follower;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;

/** The leader's view of a Zab follower and its progress through the phases. */
final class ZabFollower extends Follower {
    /**
     * How many times the follower has started following a leader. The number identifies its session with this leader.
     */
    final long join;
    /** The highest epoch that the follower had promised when it joined. */
    final long acceptedEpoch;

    Phase phase = Phase.JOINED;
    /** The end of the follower's log, from its ACKEPOCH or from its rejection of a TRUNC. */
    Zxid last = Zxid.ZERO;

    long lastChain;
    long currentEpoch;
    /** Whether the follower's ACKEPOCH counts toward the quorum. */
    boolean epochCounts;

    /** The last entry of the initial synchronization. The leader sends NEWLEADER after this entry. */
    Zxid target = Zxid.ZERO;
    /** The last commit position sent to the follower. */
    Zxid commitSent = Zxid.ZERO;
    /** The id of the follower's snapshot transfer; 0 if there is none. */
    long transfer;

    long transferSince;

    /** The phases, in chronological order. */
    enum Phase {
        /** FOLLOWERINFO received. */
        JOINED,
        /** ACKEPOCH received. */
        EPOCH_ACKED,
        /** TRUNC sent; the follower confirms it with its first progress report. */
        TRUNC_OFFERED,
        /** Waiting for the store to open the snapshot that will be sent to the follower. */
        AWAITING_SNAPSHOT,
        /** Sending the initial history. */
        SYNCING,
        /** NEWLEADER sent; the follower now gets every new proposal. */
        NEW_LEADER_SENT,
        /** NEWLEADER acknowledged: the initial history and the epoch are durable at the follower. */
        SYNCED,
        /** UPTODATE sent; the follower now gets commits. */
        UP_TO_DATE
    }

    ZabFollower(PeerId id, ZabMessage.FollowerInfo info, long now) {
        super(id, info.voter(), Zxid.ZERO, now);
        join = info.join();
        acceptedEpoch = info.acceptedEpoch();
    }

    /** Records that a TRUNC to {@code position} was sent. */
    void truncOffered(Zxid position) {
        startAt(position);
        phase = Phase.TRUNC_OFFERED;
    }

    /** Starts sending the entries after {@code position}. NEWLEADER is sent once entry {@code end} has been sent. */
    void syncFrom(Zxid position, Zxid end) {
        startAt(position);
        target = end;
        phase = Phase.SYNCING;
    }

    void sent(ReplicatedEntry entry) {
        sent(entry.zxid(), entry.size());
    }

    boolean isSynced() {
        return phase.compareTo(Phase.SYNCED) >= 0;
    }

    /** Whether entries may be sent to the follower. */
    boolean receivesEntries() {
        return phase.compareTo(Phase.SYNCING) >= 0;
    }

    @Override
    protected boolean isServing() {
        return phase == Phase.UP_TO_DATE;
    }
}
