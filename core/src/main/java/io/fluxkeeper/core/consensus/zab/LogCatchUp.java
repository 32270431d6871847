package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.InMemoryLog;
import io.fluxkeeper.core.consensus.log.LogPosition;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.Lineage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Copies a {@link LogDonor}'s log to a candidate, so that the donor can vote for that candidate. One copy runs at a
 * time. The donor repeats its offer with each of the candidate's votes, so a failed copy is simply dropped.
 */
final class LogCatchUp {
    private record Copy(PeerId donor, ZabFollowerSession session, FollowerSynchronization synchronization) {}

    private final ZabPeer peer;
    private final Runnable onCaughtUp;

    private @Nullable Copy copy;
    private long progressAt;
    private long backoffUntil;
    private String note = "";

    LogCatchUp(ZabPeer peer, Runnable onCaughtUp) {
        this.peer = peer;
        this.onCaughtUp = onCaughtUp;
    }

    /** Describes the copy in progress, or why the last one failed; otherwise empty. */
    String note() {
        return note;
    }

    boolean isCopying() {
        return copy != null;
    }

    void onOffer(PeerId from, ZabMessage.LogOffer offer) {
        if (copy != null || peer.now() < backoffUntil || !isNewer(offer.currentEpoch(), offer.last())) {
            return;
        }
        String diskFull = peer.diskFullError();
        if (diskFull != null) {
            note = diskFull;
            return;
        }
        ZabFollowerSession session = new ZabFollowerSession(offer.currentEpoch(), peer.nextJoin());
        copy = new Copy(from, session, new FollowerSynchronization(peer, from, peer.log::copy));
        progressAt = peer.now();
        note = "copying the log of peer " + from + ", which has newer data but is not connected to a quorum";
        InMemoryLog history = peer.log.history();
        peer.send(from, new ZabMessage.LogRequest(session, history.last(), history.lastChain()));
    }

    private boolean isNewer(long currentEpoch, Zxid last) {
        return new LogPosition(currentEpoch, last).compareTo(peer.position()) > 0;
    }

    void onDiff(PeerId from, ZabMessage.Diff diff) {
        advance(from, diff.session(), synchronization -> synchronization.begin(diff));
    }

    void onTrunc(PeerId from, ZabMessage.Trunc trunc) {
        advance(from, trunc.session(), synchronization -> {
            if (peer.log.committed().isAfter(trunc.to())) {
                return lacksCommitted(trunc.to());
            }
            synchronization.begin(trunc); // after a refusal, the donor tries an earlier entry or a snapshot
            return null;
        });
    }

    void onSnap(PeerId from, ZabMessage.Snap snap) {
        advance(from, snap.session(), synchronization -> {
            if (peer.log.delivered().isAfter(snap.zxid())) {
                return "its snapshot (zxid " + snap.zxid() + ") is older than this peer's state";
            }
            synchronization.begin(snap);
            return null;
        });
    }

    void onProposals(PeerId from, ZabMessage.Proposals proposals) {
        advance(from, proposals.session(), synchronization -> {
            for (ReplicatedEntry entry : proposals.entries()) {
                String error = synchronization.stageEntry(entry);
                if (error != null) {
                    return error;
                }
            }
            return null;
        });
    }

    void onEnd(PeerId from, ZabMessage.NewLeader end) {
        advance(from, end.session(), synchronization -> {
            if (peer.log.committed().isAfter(end.last())) {
                return lacksCommitted(end.last());
            }
            // A donor that has restarted since its offer may have lost entries.
            return isNewer(end.session().epoch(), end.last()) ? synchronization.end(end) : "it is no longer newer";
        });
    }

    /** Returns whether the copy accepts the snapshot. */
    boolean onSnapshotFetched(Input.SnapshotFetched fetched) {
        Copy current = copy;
        return current != null
                && current.synchronization.awaits(fetched.transfer())
                && advance(
                        current.donor,
                        current.session,
                        synchronization -> fetched.lineage() == Lineage.LACKS_CHANGES
                                ? lacksCommitted(fetched.zxid())
                                : synchronization.fetched(fetched));
    }

    void onSnapshotFetchFailed(Input.SnapshotFetchFailed failed) {
        if (copy != null && copy.synchronization.awaits(failed.transfer())) {
            fail(copy, "snapshot download failed: " + failed.reason());
        }
    }

    private String lacksCommitted(Zxid theirs) {
        return "it is at " + theirs + ", and lacks changes up to " + peer.log.committed() + " that this peer has";
    }

    /**
     * Runs one step of the copy, and adopts the log if the step has completed it.
     *
     * @param step returns an error message, or null on success
     * @return false if the step failed or belongs to another copy
     */
    private boolean advance(
            PeerId from, ZabFollowerSession session, Function<FollowerSynchronization, @Nullable String> step) {
        Copy current = copy;
        if (current == null || !current.donor.equals(from) || !current.session.equals(session)) {
            return false;
        }
        String error = step.apply(current.synchronization);
        if (error != null) {
            fail(current, error);
            return false;
        }
        progressAt = peer.now();
        if (current.synchronization.adoptWhenComplete() != null) {
            peer.sawEpoch(session.epoch());
            drop();
            onCaughtUp.run();
        }
        return true;
    }

    void tick() {
        if (copy != null && copy.synchronization.isOverdue(progressAt)) {
            fail(copy, "the transfer timed out");
        }
    }

    void endOfBatch() {
        if (copy != null) {
            copy.synchronization.sendProgress(copy.session);
        }
    }

    void linkDown(PeerId other) {
        if (copy != null && copy.donor.equals(other)) {
            fail(copy, "the connection was closed");
        }
    }

    private void fail(Copy failed, String reason) {
        drop();
        backoffUntil = peer.now() + peer.timing.backoffTicks();
        note = "could not copy the log of peer " + failed.donor + ": " + reason;
    }

    /** Ends the copy. Unless it was complete, the log is unchanged. */
    void drop() {
        if (copy != null) {
            copy.synchronization.drop();
        }
        copy = null;
        note = "";
    }
}
