package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.InMemoryLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.OptionalLong;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Zab's phase 2 on the follower. Stages the entries or the snapshot transfer from the leader, then applies them to the
 * log atomically. Methods that return a string return an error message, or null on success.
 */
final class FollowerSynchronization {
    private final ZabPeer peer;
    private final PeerId leader;
    private final ObjLongConsumer<StagedSync> adoption;
    /** The data received so far from the leader; null if no synchronization is in progress. */
    private @Nullable StagedSync stage;
    /** A NEWLEADER that is waiting for the snapshot download to finish. */
    private ZabMessage.@Nullable NewLeader waitingNewLeader;
    /** The last received zxid that this follower has reported to the leader; null before the first report. */
    private @Nullable Zxid lastReported;

    /** @param adoption writes the complete data and its epoch to the log */
    FollowerSynchronization(ZabPeer peer, PeerId leader, ObjLongConsumer<StagedSync> adoption) {
        this.adoption = adoption;
        this.peer = peer;
        this.leader = leader;
    }

    private InMemoryLog history() {
        return peer.log.history();
    }

    /** Whether the leader has made no progress since that tick for too long. A snapshot download gets more time. */
    boolean isOverdue(long progressAt) {
        return stage != null && stage.isFetching()
                ? peer.ticksWithoutSnapshotProgress(progressAt) > peer.timing.stateTransferTicksMax()
                : peer.now() - progressAt > peer.timing.initTicks();
    }

    @Nullable String begin(ZabMessage.Diff diff) {
        if (!diff.from().equals(peer.log.last()) || !history().contains(diff.from(), diff.chain())) {
            return "DIFF from " + diff.from() + " does not match this peer's log, which ends at " + peer.log.last();
        }
        start(StagedSync.diff(diff.from(), diff.chain()));
        return null;
    }

    /**
     * Handles a TRUNC by starting to buffer the leader's entries. If the log cannot be truncated to the requested zxid,
     * sends TruncRefused instead and returns false.
     */
    boolean begin(ZabMessage.Trunc trunc) {
        if (history().contains(trunc.to(), trunc.chain())
                && !peer.log.committed().isAfter(trunc.to())) {
            start(StagedSync.trunc(trunc.to(), trunc.chain()));
            return true;
        }
        refuse(trunc);
        return false;
    }

    /**
     * Sends TruncRefused, and proposes this peer's nearest earlier entry as the truncation point instead. The message
     * proposes no entry if the log no longer reaches back that far, or if truncating there would remove committed
     * entries.
     */
    private void refuse(ZabMessage.Trunc trunc) {
        Zxid held = history().floor(trunc.to());
        OptionalLong chain = held == null ? OptionalLong.empty() : history().chainAt(held);
        boolean usable = held != null
                && chain.isPresent()
                && !held.equals(trunc.to())
                && !peer.log.committed().isAfter(held);
        peer.send(
                leader,
                new ZabMessage.TruncRefused(trunc.session(), usable ? held : null, usable ? chain.getAsLong() : 0));
    }

    void begin(ZabMessage.Snap snap) {
        start(StagedSync.snap(snap));
        peer.emit(new Effect.FetchSnapshot(leader, peer.linkTo(leader), snap.transfer(), snap.zxid(), snap.digest()));
    }

    private void start(StagedSync begun) {
        stage = begun;
        lastReported = null;
    }

    @Nullable String stageEntry(ReplicatedEntry entry) {
        StagedSync staging = stage;
        if (staging == null) {
            return "protocol error: the leader sent a PROPOSAL before DIFF, TRUNC or SNAP";
        }
        if (staging.holds(entry)) {
            return null;
        }
        if (!staging.add(entry)) {
            return "gap in the log: received entry " + entry + " does not follow the last entry " + staging.end();
        }
        return staging.bytes() > peer.limits.stageBytesMax()
                ? "synchronization exceeds the buffer limit of " + peer.limits.stageBytesMax()
                        + " bytes (stageBytesMax)"
                : null;
    }

    @Nullable String end(ZabMessage.NewLeader newLeader) {
        if (stage == null || !stage.endsAt(newLeader.last(), newLeader.chain())) {
            return "NEWLEADER at zxid " + newLeader.last() + " does not match the entries received";
        }
        waitingNewLeader = newLeader;
        return null;
    }

    /** The end of the log after this synchronization; null until NEWLEADER and any snapshot have arrived. */
    @Nullable Zxid completeUpTo() {
        return stage == null || waitingNewLeader == null || stage.isFetching() ? null : stage.end();
    }

    /**
     * Applies the staged data to the log and returns the NEWLEADER message to acknowledge. Does nothing and returns
     * null if NEWLEADER or the snapshot has not arrived yet.
     */
    ZabMessage.@Nullable NewLeader adoptWhenComplete() {
        StagedSync complete = stage;
        ZabMessage.NewLeader newLeader = waitingNewLeader;
        if (complete == null || newLeader == null || complete.isFetching()) {
            return null;
        }
        adoption.accept(complete, newLeader.session().epoch());
        peer.emit(new Effect.Synchronized(
                leader, complete.mode(), complete.begin(), complete.entries().size()));
        stage = null;
        waitingNewLeader = null;
        return newLeader;
    }

    /** Whether this synchronization is waiting for that snapshot transfer. */
    boolean awaits(long transfer) {
        return stage != null && stage.isFetching() && stage.isFor(transfer);
    }

    @Nullable String fetched(Input.SnapshotFetched fetched) {
        return stage != null && stage.fetched(fetched)
                ? null
                : "the downloaded snapshot (zxid " + fetched.zxid() + ") is not the one that the leader announced";
    }

    /**
     * Reports to the leader which entries have arrived. The first report is sent even if no entry has arrived, because
     * it also confirms a TRUNC. Reports stop after NEWLEADER. The leader's send window then stops advancing, which
     * limits the entries that this peer must still buffer to one window.
     */
    void sendProgress(ZabFollowerSession session) {
        if (stage != null
                && waitingNewLeader == null
                && (lastReported == null || stage.end().isAfter(lastReported))) {
            lastReported = stage.end();
            peer.send(leader, new ZabMessage.SyncProgress(session, lastReported));
        }
    }

    /** Aborts the synchronization. The log is unchanged, and any downloaded snapshot is deleted. */
    void drop() {
        Input.SnapshotFetched state = stage == null ? null : stage.state();
        if (state != null) {
            peer.emit(new Effect.DiscardSnapshot(state.transfer(), state.file()));
        }
        stage = null;
        waitingNewLeader = null;
    }
}
