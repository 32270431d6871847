package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Manages this peer's outgoing snapshot transfers, whatever its role. A leader sends snapshots to its followers, and
 * any peer may send one to the candidate whose ballot it has promised. There is at most one transfer per receiver. The
 * log after the snapshot is retained, within a time and size limit, until the receiver has rejoined and caught up.
 */
final class PaxosSnapshotTransfers {
    private final PaxosPeer peer;
    private final TreeMap<PeerId, OutgoingSnapshot> outgoing = new TreeMap<>();
    private long transfers;

    /**
     * One snapshot transfer.
     *
     * @param followerSession the receiver's session
     * @param pinned the snapshot's zxid; null until the store has opened the snapshot
     */
    private record OutgoingSnapshot(
            long transfer,
            PaxosFollowerSession followerSession,
            long since,
            @Nullable Zxid pinned) {}

    PaxosSnapshotTransfers(PaxosPeer peer) {
        this.peer = peer;
    }

    /** Starts a snapshot transfer, unless one is already running for this follower session. */
    void start(PeerId to, PaxosFollowerSession session) {
        OutgoingSnapshot before = outgoing.get(to);
        if (before != null && before.followerSession().equals(session)) {
            return;
        }
        release(to);
        // The id must be unique at the receiver, across all senders and their restarts.
        long transfer =
                (session.ballot().round() & 0x7fffff) << 40 | (long) peer.self().value() << 32 | ++transfers;
        outgoing.put(to, new OutgoingSnapshot(transfer, session, peer.now(), null));
        peer.log.retention().pin(transfer, peer.log.history().base(), peer.isOrWillBeVoter(to));
        peer.emit(new Effect.PinSnapshot(to, peer.linkTo(to), transfer));
    }

    void pinned(Input.SnapshotPinned pinned) {
        Map.Entry<PeerId, OutgoingSnapshot> found = of(pinned.transfer());
        if (found == null) {
            peer.emit(new Effect.ReleaseSnapshot(pinned.transfer()));
            return;
        }
        PeerId to = found.getKey();
        OutgoingSnapshot snapshot = found.getValue();
        if (!peer.log.history().contains(pinned.zxid(), pinned.chain())) {
            drop(to, "the snapshot to send (zxid " + pinned.zxid() + ") does not match this peer's log");
            return;
        }
        peer.log.retention().pin(pinned.transfer(), pinned.zxid(), peer.isOrWillBeVoter(to));
        outgoing.put(
                to,
                new OutgoingSnapshot(snapshot.transfer(), snapshot.followerSession(), snapshot.since(), pinned.zxid()));
        peer.send(
                to,
                new PaxosMessage.Snap(
                        snapshot.followerSession(), pinned.transfer(), pinned.zxid(), pinned.chain(), pinned.digest()));
    }

    /**
     * Called when the replica has closed a snapshot or failed to open it. A failure to open aborts the transfer.
     * Otherwise this peer keeps retaining the log, because the receiver may still need the entries after the snapshot.
     */
    void released(long transfer) {
        Map.Entry<PeerId, OutgoingSnapshot> found = of(transfer);
        if (found != null && found.getValue().pinned() == null) {
            drop(found.getKey(), "snapshot transfer aborted: could not open a snapshot to send");
        }
    }

    /** Whether peer {@code by}, whose decided log ends at {@code decided}, has installed the snapshot sent to it. */
    boolean hasInstalled(PeerId by, Zxid decided) {
        OutgoingSnapshot snapshot = outgoing.get(by);
        return snapshot != null
                && snapshot.pinned() != null
                && !snapshot.pinned().isAfter(decided);
    }

    /**
     * Ends the transfer when its receiver rejoins. The log after {@code decided} is retained until the receiver catches
     * up.
     */
    void onRejoined(PeerId by, Zxid decided) {
        OutgoingSnapshot snapshot = outgoing.get(by);
        if (snapshot != null) {
            peer.log.retention().snapshotReceived(snapshot.transfer(), by, decided);
            end(by);
        }
    }

    /** Releases the log and the snapshot retained for a peer. */
    void release(PeerId to) {
        peer.log.retention().forget(to);
        end(to);
    }

    void releaseAll() {
        List.copyOf(outgoing.keySet()).forEach(this::release);
    }

    private void end(PeerId to) {
        OutgoingSnapshot snapshot = outgoing.remove(to);
        if (snapshot != null) {
            peer.log.retention().unpin(snapshot.transfer());
            peer.emit(new Effect.ReleaseSnapshot(snapshot.transfer()));
        }
    }

    private void drop(PeerId to, String reason) {
        release(to);
        peer.disconnect(to, reason);
    }

    private Map.@Nullable Entry<PeerId, OutgoingSnapshot> of(long transfer) {
        for (Map.Entry<PeerId, OutgoingSnapshot> snapshot : outgoing.entrySet()) {
            if (snapshot.getValue().transfer() == transfer) {
                return Map.entry(snapshot.getKey(), snapshot.getValue());
            }
        }
        return null;
    }

    void tick() {
        new TreeMap<>(outgoing).forEach((to, snapshot) -> {
            if (peer.ticksWithoutSnapshotProgress(snapshot.since()) > peer.timing.stateTransferTicksMax()) {
                drop(to, "snapshot transfer timed out");
            } else if (peer.log.retention().isOutrun()) {
                drop(to, "snapshot transfer aborted: the log written during the transfer grew too large to retain");
            }
        });
    }
}
