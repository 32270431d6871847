package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.value.BlobSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The consensus interface: leader election and log replication that deliver each payload exactly once, in the same
 * order, at every peer. An implementation is a deterministic state machine without threads, clocks, sockets or disks:
 * the same constructor arguments and inputs produce the same effects.
 */
public interface AtomicBroadcast {
    void handle(Input input, Effects effects);

    /**
     * Whether entries are waiting for delivery. If so, the host should run another input batch, even if it has no new
     * inputs.
     */
    boolean hasMoreToDo();

    /** Whether {@link #propose} would accept a payload now. */
    Availability availability();

    /**
     * Whether this leader, and enough followers for a quorum, have enough free disk space. If not, the caller should
     * hold back writes that can wait; {@link #propose} does not check this. True unless a disk is known to be low.
     */
    boolean hasDiskSpace();

    /**
     * Like {@link #hasDiskSpace}, but with the lower threshold that applies to deletes. A delete needs only half of the
     * free disk space that other writes need.
     */
    default boolean hasDiskReserve() {
        return hasDiskSpace();
    }

    /**
     * Tells consensus whether the replica is currently waiting for the state store, which has fallen too far behind the
     * log.
     */
    default void storeBehind(boolean behind) {}

    /** Refines the result of comparing a snapshot with the local state, using the ensemble's history. */
    default Lineage resolve(Lineage compared) {
        return compared;
    }

    /**
     * Whether the leader can accept more writes without outrunning a snapshot transfer. The leader retains all new log
     * entries during a transfer, and that part of the log has a size limit. If this returns false, the caller should
     * delay client writes; {@link #propose} does not check this.
     */
    boolean transfersAllowWrites();

    /**
     * Appends the payload to the log. Replication and delivery follow as {@link Effect}s.
     *
     * @return the new entry's zxid; null, with no effect, if {@link #availability} is not READY
     */
    @Nullable Zxid propose(byte[] payload, Effects effects);

    /**
     * Requests a read index. The result is a ReadIndexReady or ReadIndexLost effect with the same token. Call only on
     * an established leader.
     */
    void requestReadIndex(long token, Effects effects);

    Effect.Status status();

    /** On a leader, the serving followers, each with whether it is entitled to vote. */
    default Map<PeerId, Boolean> servingFollowers() {
        return Map.of();
    }

    /** The voting configuration as this peer knows it; null if it knows none yet. */
    @Nullable JointConfig members();

    /**
     * Explains why a leader transfer cannot happen right now; null if it can.
     *
     * @param to the successor; null for any other peer
     */
    default @Nullable String whyNoLeaderTransfer(@Nullable PeerId to) {
        return "this peer is not the leader";
    }

    /**
     * Lets the log drop large delivered payloads from memory, and reload them from {@code journal} when another peer
     * needs them.
     */
    default void leaveLargeEntriesIn(BlobSource journal) {}

    /**
     * Reports that the entry's payload cannot be read from the journal. A peer that still needs this entry must receive
     * a snapshot instead.
     */
    default void entryLost(Zxid zxid) {}

    /**
     * The last entry dropped from the in-memory log. No payload up to this zxid will be read from the journal again.
     */
    default Zxid lastTrimmed() {
        return lastCommitted();
    }

    /** The last transaction in the log, durable or not. */
    Zxid lastLogged();

    /** The last transaction known to be committed. */
    Zxid lastCommitted();

    /**
     * The most recent tick at which this leader is known to have had contact with a quorum: every peer of some quorum
     * (counting the leader) was heard from at or after that tick. Returns -1 if this peer is not leading. Ticks count
     * from construction. Session expiry uses this value, so that an isolated leader expires no sessions.
     */
    long quorumHeardTick();

    enum Availability {
        READY,
        /** Another peer is the leader, or there is no leader. */
        NOT_LEADING,
        /** A leader transfer is in progress. */
        HANDING_OVER,
        /** Back-pressure: too many entries are not yet committed or not yet durable. */
        FULL
    }
}
