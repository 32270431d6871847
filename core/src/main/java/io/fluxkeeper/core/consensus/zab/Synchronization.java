package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.InMemoryLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.zab.ZabFollower.Phase;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Zab's phase 2 on the leader. Brings each follower's log up to date by DIFF, TRUNC or SNAP (snapshot transfer),
 * followed by NEWLEADER. Normal log replication then continues from the same per-follower cursor.
 */
final class Synchronization {
    private final ZabPeer peer;
    private final Sender sender;

    /** The peer whose log is sent: a leader, or a {@link LogDonor}. */
    interface Sender {
        Collection<ZabFollower> followers();

        ZabFollowerSession sessionOf(ZabFollower follower);

        /** Returns an id for a snapshot transfer that no other transfer of this peer has. */
        long nextTransfer();

        void drop(ZabFollower follower, String reason);
    }

    Synchronization(ZabPeer peer, Sender sender) {
        this.peer = peer;
        this.sender = sender;
    }

    private InMemoryLog history() {
        return peer.log.history();
    }

    /** Chooses DIFF, TRUNC or SNAP, based on where the follower's log ends. */
    void begin(ZabFollower follower) {
        Zxid common = matchPoint(follower.last, follower.lastChain);
        if (common == null || history().bytesAfter(common) > peer.limits.diffBytesMax()) {
            startSnapshotTransfer(follower);
        } else if (common.equals(follower.last)) {
            peer.sendNow(follower.id(), new ZabMessage.Diff(sender.sessionOf(follower), common, follower.lastChain));
            startAt(follower, common);
        } else {
            long chain = history().chainAt(common).getAsLong();
            peer.sendNow(follower.id(), new ZabMessage.Trunc(sender.sessionOf(follower), common, chain));
            follower.truncOffered(common);
        }
    }

    /**
     * The last position at which both logs may match. This is the follower's last entry if the leader has it too.
     * Otherwise it is the leader's closest earlier entry, which the follower must confirm.
     *
     * @return null if the follower needs a snapshot, because it lags behind the retained log or has a different entry
     *     with the same zxid (corruption)
     */
    private @Nullable Zxid matchPoint(Zxid last, long chain) {
        OptionalLong here = history().chainAt(last);
        if (here.isPresent()) {
            return here.getAsLong() == chain ? last : null;
        }
        return history().floor(last);
    }

    /** Starts sending the entries from {@code position} to the log's current end, followed by NEWLEADER. */
    private void startAt(ZabFollower follower, Zxid position) {
        follower.syncFrom(position, peer.log.last());
    }

    /**
     * Handles a follower's report that it lacks the entry that TRUNC named. Sends a new TRUNC based on the earlier
     * entry that the follower reported, or falls back to a snapshot.
     */
    void truncRefused(ZabFollower follower, ZabMessage.TruncRefused refused) {
        if (follower.phase != Phase.TRUNC_OFFERED) {
            return;
        }
        Zxid held = refused.held();
        if (held == null || held.compareTo(follower.sent()) >= 0) {
            startSnapshotTransfer(follower);
            return;
        }
        follower.last = held;
        follower.lastChain = refused.chain();
        Zxid common = matchPoint(held, refused.chain());
        if (common == null || history().bytesAfter(common) > peer.limits.diffBytesMax()) {
            startSnapshotTransfer(follower);
            return;
        }
        long chain = history().chainAt(common).getAsLong();
        peer.sendNow(follower.id(), new ZabMessage.Trunc(sender.sessionOf(follower), common, chain));
        follower.truncOffered(common);
    }

    /** Handles a progress report, which advances the send window or confirms a pending TRUNC. */
    void progress(ZabFollower follower, Zxid received) {
        if (follower.phase == Phase.TRUNC_OFFERED && received.equals(follower.sent())) {
            startAt(follower, received);
        } else if (follower.receivesEntries() && !received.isAfter(follower.sent())) {
            follower.received(received);
        }
    }

    // ---- snapshot transfer

    private void startSnapshotTransfer(ZabFollower follower) {
        follower.transfer = sender.nextTransfer();
        follower.transferSince = peer.now();
        follower.phase = Phase.AWAITING_SNAPSHOT;
        peer.log.retention().pin(follower.transfer, history().base(), peer.isOrWillBeVoter(follower.id()));
        peer.emit(new Effect.PinSnapshot(follower.id(), peer.linkTo(follower.id()), follower.transfer));
    }

    void snapshotPinned(Input.SnapshotPinned pinned) {
        ZabFollower follower = byTransfer(pinned.transfer());
        if (follower == null || follower.phase != Phase.AWAITING_SNAPSHOT) {
            peer.emit(new Effect.ReleaseSnapshot(pinned.transfer()));
            return;
        }
        if (!history().contains(pinned.zxid(), pinned.chain())) {
            sender.drop(follower, "the snapshot to send (zxid " + pinned.zxid() + ") does not match this peer's log");
            return;
        }
        peer.log.retention().pin(follower.transfer, pinned.zxid(), peer.isOrWillBeVoter(follower.id()));
        peer.sendNow(
                follower.id(),
                new ZabMessage.Snap(
                        sender.sessionOf(follower), pinned.transfer(), pinned.zxid(), pinned.chain(), pinned.digest()));
        startAt(follower, pinned.zxid());
    }

    /**
     * Called when the replica has closed a snapshot or failed to open it. After a failure to open, the leader drops the
     * follower. Otherwise the leader keeps retaining the log, because the follower may still need the entries after the
     * snapshot.
     */
    void snapshotReleased(long transfer) {
        ZabFollower follower = byTransfer(transfer);
        if (follower != null && follower.phase == Phase.AWAITING_SNAPSHOT) {
            sender.drop(follower, "snapshot transfer aborted: could not open a snapshot to send");
        }
    }

    /**
     * Called when the follower has acknowledged NEWLEADER. After a snapshot transfer, the leader keeps retaining the
     * log for the follower. Clients may have written more during the transfer than the leader normally retains, and the
     * follower still needs those entries.
     */
    void synced(ZabFollower follower) {
        peer.log.retention().snapshotReceived(follower.transfer, follower.id(), follower.sent());
        endTransfer(follower);
    }

    /** Releases the log and the snapshot retained for a follower. */
    void release(ZabFollower follower) {
        peer.log.retention().forget(follower.id());
        endTransfer(follower);
    }

    private void endTransfer(ZabFollower follower) {
        if (follower.transfer != 0) {
            peer.log.retention().unpin(follower.transfer);
            peer.emit(new Effect.ReleaseSnapshot(follower.transfer));
            follower.transfer = 0;
        }
    }

    private @Nullable ZabFollower byTransfer(long transfer) {
        for (ZabFollower follower : sender.followers()) {
            if (follower.transfer == transfer) {
                return follower;
            }
        }
        return null;
    }

    boolean isTransferring() {
        for (ZabFollower follower : sender.followers()) {
            if (follower.transfer != 0 && follower.isVoter()) {
                return true;
            }
        }
        return false;
    }

    void tick() {
        for (ZabFollower follower : List.copyOf(sender.followers())) {
            if (follower.transfer != 0) {
                enforceLimits(follower);
            }
        }
    }

    private void enforceLimits(ZabFollower follower) {
        if (peer.ticksWithoutSnapshotProgress(follower.transferSince) > peer.timing.stateTransferTicksMax()) {
            sender.drop(follower, "snapshot transfer timed out");
        } else if (peer.log.retention().isOutrun()) {
            sender.drop(
                    follower,
                    "snapshot transfer aborted: the log written during the transfer grew too large to retain");
        }
    }

    // ---- log replication

    /** Sends as many entries as the follower's window allows, and NEWLEADER once the initial history has been sent. */
    void pump(ZabFollower follower) {
        if (!follower.receivesEntries()) {
            return;
        }
        if (history().base().isAfter(follower.sent())) {
            sender.drop(
                    follower,
                    "follower " + follower.id() + " fell behind: the leader no longer retains the log after zxid "
                            + follower.sent());
            return;
        }
        sendEntries(follower);
        peer.log.retention().sent(follower.id(), follower.sent());
        if (follower.phase == Phase.SYNCING && follower.sent().compareTo(follower.target) >= 0) {
            long chain = history().chainAt(follower.sent()).getAsLong();
            // NEWLEADER must wait until the leader's own currentEpoch is durable.
            peer.send(follower.id(), new ZabMessage.NewLeader(sender.sessionOf(follower), follower.sent(), chain));
            follower.phase = Phase.NEW_LEADER_SENT;
        }
    }

    private void sendEntries(ZabFollower follower) {
        while (!follower.sent().equals(peer.log.last())) {
            long windowLeft = peer.limits.windowBytes() - follower.inFlightBytes();
            if (windowLeft <= 0) {
                return;
            }
            List<ReplicatedEntry> entries =
                    history().after(follower.sent(), Math.min(windowLeft, peer.limits.messageBytesMax()));
            // An entry may exceed the send window only if nothing else is in flight.
            if (entries.get(0).size() > windowLeft && follower.inFlightBytes() > 0) {
                return;
            }
            Invariant.check(
                    entries.get(0).previous().equals(follower.sent()),
                    "cannot replicate to a follower: the leader's log has a gap after zxid %s",
                    follower.sent());
            peer.sendNow(follower.id(), new ZabMessage.Proposals(sender.sessionOf(follower), entries));
            entries.forEach(follower::sent);
        }
    }
}
