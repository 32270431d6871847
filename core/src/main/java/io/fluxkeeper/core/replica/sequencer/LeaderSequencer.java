package io.fluxkeeper.core.replica.sequencer;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.admission.TreeSizeLimit;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.state.EncodedTransaction;
import io.fluxkeeper.core.state.LogTime;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sequences requests into the log on the leader. It tracks the cxids proposed for each session, so it can reject a
 * write that skips a cxid without logging that write. This early check is only an optimization: the state machine
 * checks the cxid again when it applies a write, and that check decides.
 */
public final class LeaderSequencer {
    /**
     * Why a request was not proposed.
     *
     * @param expected the next expected cxid for a GAP; otherwise 0
     */
    public record ProposalRejection(ErrorCode code, long expected, String message) {}

    /**
     * A session's writes that are proposed but not yet applied. The record covers one generation (attachment) of the
     * session. Writes of an earlier generation do not count, because they will fail with {@code SESSION_MOVED} and
     * consume no cxid.
     *
     * @param cxid the highest proposed cxid
     * @param since the zxid of the first of these writes, or of the latest retry that fills a cxid gap. Writes proposed
     *     before that retry may still fail because of the gap, so their results do not update this record
     */
    private record InFlightWrites(long generation, long cxid, Zxid since) {}

    private static final ProposalRejection TOO_BUSY = new ProposalRejection(
            ErrorCode.TOO_BUSY, 0, "too many writes are in flight; nothing was applied, try again later");
    private static final ProposalRejection TRANSFER = new ProposalRejection(
            ErrorCode.TOO_BUSY,
            0,
            "writes are throttled while a peer receives a snapshot; nothing was applied, try again later");
    private static final ProposalRejection DISK_FULL = new ProposalRejection(
            ErrorCode.DISK_FULL,
            0,
            "Free disk space is below journal.freeBytesMin on the leader or on too many followers."
                    + " Delete znodes or free up disk space, and try again");

    private static final ProposalRejection RESERVE_USED_UP = new ProposalRejection(
            ErrorCode.DISK_FULL,
            0,
            "Free disk space is below half of journal.freeBytesMin on the leader or on too many followers,"
                    + " so even deletes are rejected. Free up disk space or lower journal.freeBytesMin,"
                    + " and try again");

    private final AtomicBroadcast broadcast;
    private final TreeSizeLimit treeLimit;
    private final FeatureVersionGate versions;
    private final DiskReserve reserve = new DiskReserve();
    private final Map<SessionId, InFlightWrites> inFlight = new HashMap<>();
    private Zxid openAfter = Zxid.ZERO;
    private boolean open;
    private boolean storeBehind;
    /** The timestamp of this leader's last proposal; null before the first. */
    private @Nullable Long lastTimeMillis;

    public LeaderSequencer(AtomicBroadcast broadcast, TreeSizeLimit treeLimit, FeatureVersionGate versions) {
        this.broadcast = broadcast;
        this.treeLimit = treeLimit;
        this.versions = versions;
    }

    /** Starts a term as leader. Requests are accepted once everything up to {@code lastLogged} has been applied. */
    public void established(Zxid lastLogged) {
        inFlight.clear();
        lastTimeMillis = null;
        openAfter = lastLogged;
        open = true;
    }

    public void close() {
        open = false;
    }

    public void tick() {
        reserve.tick();
    }

    public void storeBehind(boolean behind) {
        storeBehind = behind;
    }

    /** Whether this peer is the leader and is ready for requests. Until then, callers must queue their requests. */
    public boolean isOpen(StateMachine state) {
        return state.isServable() && isEstablished(state);
    }

    /** Whether this peer is the leader, has applied the entries of earlier epochs, and may propose. */
    boolean isEstablished(StateMachine state) {
        if (!open || state.applied().compareTo(openAfter) < 0) {
            return false;
        }
        AtomicBroadcast.Availability now = broadcast.availability(); // takes in-flight proposals into account
        return now == AtomicBroadcast.Availability.READY || now == AtomicBroadcast.Availability.FULL;
    }

    /**
     * Proposes a request. A retry is proposed even if this leader still sees the first attempt as in flight. The
     * forwarding follower may have applied more of the log than this leader, and may already have seen the first
     * attempt rejected. If the leader dropped the retry as a duplicate, the follower would never get an answer. The
     * state machine executes the write only once in any case.
     *
     * @return the rejection; null if the request was proposed. Also null if this leader is stepping down, in which case
     *     the request is left to the next leader
     */
    public @Nullable ProposalRejection submit(
            SessionId session,
            long generation,
            long cxid,
            EncodedTransaction encoded,
            long nowMillis,
            StateMachine state,
            Effects effects) {
        if (broadcast.availability() == AtomicBroadcast.Availability.FULL || storeBehind) {
            return TOO_BUSY;
        }
        if (!broadcast.transfersAllowWrites() && encoded.isWrite()) {
            return TRANSFER;
        }
        if (!broadcast.hasDiskSpace()) {
            if (!broadcast.hasDiskReserve()) {
                return RESERVE_USED_UP;
            }
            if (!reserve.admit(encoded)) {
                return DISK_FULL;
            }
        }
        ProposalRejection unsupported = versions.checkPropose(encoded);
        if (unsupported != null) {
            return unsupported;
        }
        StateMachine.SessionView view = cxid == 0 ? null : state.session(session);
        InFlightWrites before = cxid == 0 ? null : inFlight.get(session);
        InFlightWrites same = before != null && before.generation == generation ? before : null;
        long applied = 0;
        if (view != null && view.generation() == generation) {
            applied = view.lastCxid();
            long last = same == null ? applied : Math.max(applied, same.cxid);
            if (cxid > last + 1) {
                return new ProposalRejection(
                        ErrorCode.GAP, last + 1, "out-of-order write: expected cxid " + (last + 1) + ", got " + cxid);
            }
        }
        String treeFull = treeLimit.violation(encoded, state);
        if (treeFull != null && cxid == 0) {
            return new ProposalRejection(ErrorCode.TREE_FULL, 0, treeFull);
        }
        Zxid zxid = propose(treeFull == null ? encoded : asRejectedWrite(encoded, treeFull), nowMillis, state, effects);
        boolean stale =
                before != null && before.generation > generation || view != null && view.generation() > generation;
        if (zxid != null && cxid != 0 && !stale) {
            boolean fillsGap = same != null && cxid <= same.cxid && cxid > applied;
            InFlightWrites now = same == null
                    ? new InFlightWrites(generation, cxid, zxid)
                    : new InFlightWrites(generation, Math.max(cxid, same.cxid), fillsGap ? zxid : same.since);
            inFlight.put(session, now);
        }
        return null;
    }

    /**
     * Converts a write into a log entry that records its rejection with {@code TREE_FULL}. A rejected write still
     * consumes its cxid, so that the session's later deletes are not blocked by a gap.
     */
    private static EncodedTransaction asRejectedWrite(EncodedTransaction encoded, String treeFull) {
        Transaction transaction = encoded.decode();
        Transaction.Body body = transaction.body();
        return EncodedTransaction.of(
                transaction.origin(),
                new Transaction.RefusedWrite(
                        Objects.requireNonNull(body.stamp()), body.generation(), ErrorCode.TREE_FULL, "", treeFull));
    }

    /**
     * Updates the in-flight record after a sequenced write is applied. If the write was rejected without consuming its
     * cxid, the session's later in-flight writes will fail with a cxid gap. The record is then dropped, so that the
     * client can use those cxids again.
     */
    public void executed(Zxid zxid, WriteStamp stamp, long generation, StateMachine state) {
        InFlightWrites of = inFlight.get(stamp.session());
        if (of == null || of.generation != generation || zxid.compareTo(of.since) < 0) {
            return;
        }
        StateMachine.SessionView view = state.session(stamp.session());
        if (view == null || view.lastCxid() < stamp.cxid() || view.lastCxid() >= of.cxid) {
            inFlight.remove(stamp.session());
        }
    }

    /**
     * Timestamps a transaction and proposes it. Call only while {@link #isOpen}, except to raise the version.
     *
     * @return its zxid; null if too many proposals are in flight or this leader is stepping down
     */
    public @Nullable Zxid propose(EncodedTransaction encoded, long nowMillis, StateMachine state, Effects effects) {
        long last = lastTimeMillis == null ? state.lastTimeMillis() : lastTimeMillis;
        long time = LogTime.next(last, nowMillis, state.semanticsVersion());
        lastTimeMillis = time;
        return broadcast.propose(encoded.take(time), effects);
    }

    public void sessionEnded(SessionId session) {
        inFlight.remove(session);
    }
}
