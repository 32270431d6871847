package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends this peer's log to candidates that lag behind it, when this peer does not reach a quorum and so cannot lead
 * itself. The receiving end is {@link LogCatchUp}. A donor lasts for one election, during which it commits nothing.
 */
final class LogDonor implements Synchronization.Sender {
    private final ZabPeer peer;
    private final Synchronization synchronization;
    private final TreeMap<PeerId, ZabFollower> receivers = new TreeMap<>();

    LogDonor(ZabPeer peer) {
        this.peer = peer;
        synchronization = new Synchronization(peer, this);
    }

    void offerTo(PeerId candidate) {
        if (peer.linkTo(candidate) != 0) {
            peer.send(candidate, new ZabMessage.LogOffer(peer.log.currentEpoch(), peer.log.last()));
        }
    }

    void onRequest(PeerId from, ZabMessage.LogRequest request) {
        if (request.session().epoch() != peer.log.currentEpoch()) {
            return; // the log has changed since the offer
        }
        forget(from);
        ZabFollower receiver = new ZabFollower(
                from,
                new ZabMessage.FollowerInfo(
                        peer.bootstrap.ensembleId(), request.session().join(), 0, true),
                peer.now());
        receiver.last = request.last();
        receiver.lastChain = request.chain();
        receivers.put(from, receiver);
        synchronization.begin(receiver);
    }

    void onTruncRefused(PeerId from, ZabMessage.TruncRefused refused) {
        ZabFollower receiver = receiver(from, refused.session());
        if (receiver != null) {
            synchronization.truncRefused(receiver, refused);
        }
    }

    void onProgress(PeerId from, ZabMessage.SyncProgress progress) {
        ZabFollower receiver = receiver(from, progress.session());
        if (receiver != null) {
            synchronization.progress(receiver, progress.received());
        }
    }

    private @Nullable ZabFollower receiver(PeerId id, ZabFollowerSession session) {
        ZabFollower receiver = receivers.get(id);
        return receiver != null && sessionOf(receiver).equals(session) ? receiver : null;
    }

    void snapshotPinned(Input.SnapshotPinned pinned) {
        synchronization.snapshotPinned(pinned);
    }

    void snapshotReleased(long transfer) {
        synchronization.snapshotReleased(transfer);
    }

    void tick() {
        synchronization.tick();
    }

    void endOfBatch() {
        followers().forEach(synchronization::pump);
    }

    void forget(PeerId id) {
        ZabFollower receiver = receivers.remove(id);
        if (receiver != null) {
            synchronization.release(receiver);
        }
    }

    void forgetAll() {
        List.copyOf(receivers.keySet()).forEach(this::forget);
    }

    @Override
    public Collection<ZabFollower> followers() {
        return List.copyOf(receivers.values());
    }

    @Override
    public ZabFollowerSession sessionOf(ZabFollower receiver) {
        return new ZabFollowerSession(peer.log.currentEpoch(), receiver.join);
    }

    /** Counts down from the end of the epoch, because the epoch's leader counts up from its start. */
    @Override
    public long nextTransfer() {
        return Zxid.of(peer.log.currentEpoch(), Zxid.COUNTER_MAX - peer.donatedSnapshots++)
                .value();
    }

    @Override
    public void drop(ZabFollower receiver, String reason) {
        peer.disconnect(receiver.id(), reason);
        forget(receiver.id());
    }
}
