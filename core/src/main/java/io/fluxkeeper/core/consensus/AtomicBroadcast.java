package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.consensus.membership.VoterTracker;
import io.fluxkeeper.core.value.BlobSource;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The consensus interface: leader election and log replication that deliver each payload exactly once, in the same
 * order, at every peer. An implementation is a deterministic state machine without threads, clocks, sockets or disks:
 * the same constructor arguments and inputs produce the same effects.
 */
public interface AtomicBroadcast {
    void handle(Input input, Effects effects);

    /**
     * Whether entries are waiting for delivery. If so, the caller should run another input batch, even if there are no
     * new inputs.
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
     * Like {@link #hasDiskSpace}, but for deletes. The free-space threshold for deletes is half of the threshold for
     * other writes.
     */
    default boolean hasDiskReserve() {
        return hasDiskSpace();
    }

    /**
     * The highest value that all members of some quorum reach, among this leader and its connected followers. Negative if there is no such
     * quorum.
     */
    default long highestOfQuorum(ToLongFunction<PeerId> value) {
        return -1;
    }

    /** Tells consensus whether the state store lags so far behind the log that the replica has to wait for it. */
    default void storeBehind(boolean behind) {}

    /**
     * Decides whether a received snapshot contains all changes of the local state. An inconclusive result is
     * upgraded to {@code GOES_ON} if the ensemble cannot have lost what the comparison leaves open.
     *
     * @param compared the result of comparing the snapshot with the local state
     */
    default Lineage resolve(Lineage compared) {
        return compared;
    }

    /**
     * Whether the running snapshot transfers leave room for more writes. During a transfer, the leader must retain all
     * new log entries, and the retained log has a size limit. If this returns false, the caller should delay client
     * writes; {@link #propose} does not check this.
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
     * an established leader. The result may be emitted during the call.
     *
     * @param follower the peer whose client reads, if that peer was following this leader when it asked; otherwise null
     */
    void requestReadIndex(long token, @Nullable PeerId follower, Effects effects);

    Effect.Status status();

    /** Returns the serving followers, each mapped to true if it may vote. Empty if this peer is not the leader. */
    default Map<PeerId, Boolean> servingFollowers() {
        return Map.of();
    }

    /** The voting configuration as this peer knows it; null if it knows none yet. */
    @Nullable JointConfig members();

    /** The ensemble's id in hexadecimal, by which clients recognize it; null until this peer belongs to an ensemble. */
    default @Nullable String ensembleId() {
        return null;
    }

    /** See {@link VoterTracker#voterSetsInUse}. */
    List<VoterSet> voterSetsInUse();

    /** See {@link LinkedPeer#mayBeReplaced}. */
    default boolean mayBeReplaced() {
        return false;
    }

    /**
     * Explains why a leader transfer cannot happen right now; returns null if the transfer can start.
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

    /** Stops keeping the checkpointed entries up to this zxid for lagging peers, so that their blobs can be deleted. */
    default void releaseEntries(Zxid upTo) {}

    /** Writes with the current batch whatever the journal lacks before it can trim the delivered entries. */
    default void prepareTrim() {}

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
     * The tick of this leader's last contact with a quorum. Since that tick, the leader has heard from enough followers
     * to form a quorum with them. Returns -1 if this peer is not leading. Ticks count from construction. Session expiry
     * uses this value, so that an isolated leader expires no sessions.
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
