package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.LinkedPeer;
import io.fluxkeeper.core.consensus.log.LogPosition;
import java.util.Map;

/**
 * Unsafe recovery ({@code --accept-loss}). Recovery starts when this peer or a connected peer was started with the
 * flag, and no leader appears within a timeout. The connected peer with the newest data then forces a configuration
 * with itself as the only voter. A peer without data forces a configuration only if it has no other peer to contact.
 * Recovery never starts while a connected peer is serving.
 */
public final class UnsafeRecovery {
    private final LinkedPeer peer;
    private final int timeoutTicks;
    private boolean accepted;
    private long leaderSeenAt;

    /**
     * Creates the unsafe recovery state for this boot.
     *
     * @param accepted whether {@code --accept-loss} is in effect at this peer
     */
    public UnsafeRecovery(LinkedPeer peer, boolean accepted, int timeoutTicks) {
        this.peer = peer;
        this.accepted = accepted;
        this.timeoutTicks = timeoutTicks;
    }

    public boolean isAccepted() {
        return accepted;
    }

    /**
     * Disarms {@code --accept-loss} once the peer has served, so that the flag does not also apply to a later outage.
     */
    public void disarm() {
        accepted = false;
    }

    /**
     * Runs unsafe recovery if it was requested and its timeout has expired. Call at startup and on every tick. The
     * timeout restarts whenever this peer or a connected one is serving.
     *
     * @param serving whether this peer is serving
     */
    public void advance(boolean serving) {
        if (serving || peer.voterTracker.peerStates().values().stream().anyMatch(MembershipState::serves)) {
            leaderSeenAt = peer.now();
            return;
        }
        if (peer.voterTracker.awaitsMemberList() && peer.now() == 0) {
            return; // wait for the stored member list, which may name peers that --ensemble does not
        }
        boolean alone = peer.ensemble.isIsolated();
        boolean waited = alone || peer.now() - leaderSeenAt >= timeoutTicks;
        if (waited && isRequested() && hasNewestData() && !isAlreadySoleVoter()) {
            peer.forceNewEnsemble();
        }
    }

    private boolean isRequested() {
        return accepted || peer.voterTracker.peerStates().values().stream().anyMatch(MembershipState::acceptsLoss);
    }

    private boolean isAlreadySoleVoter() {
        return peer.bootstrap.isVoter() && peer.voterTracker.isSoleVoter() && !peer.isSuperseded();
    }

    private boolean hasNewestData() {
        if (peer.bootstrap.ensembleId() == 0) {
            return false;
        }
        boolean isEmpty = peer.position().last().value() == 0;
        return (!isEmpty || peer.ensemble.isIsolated()) && newest().peer().equals(peer.self());
    }

    /**
     * Returns a clause to append to a message for the operator. The clause names the peer whose data would survive an
     * unsafe recovery. Empty if neither this peer nor a connected peer has data.
     */
    public String newestPeerNote() {
        Holder best = newest();
        Zxid last = best.position().last();
        return last.value() == 0
                ? ""
                : ". The newest data is currently on peer " + best.peer() + ", which has changes up to " + last;
    }

    private Holder newest() {
        Holder best = new Holder(peer.self(), peer.position());
        for (Map.Entry<PeerId, MembershipState> other :
                peer.voterTracker.peerStates().entrySet()) {
            Holder next = new Holder(other.getKey(), other.getValue().position());
            best = next.isPreferredTo(best) ? next : best;
        }
        return best;
    }

    private record Holder(PeerId peer, LogPosition position) {
        /** Prefers the newer log, then the lower id. */
        boolean isPreferredTo(Holder other) {
            int compared = position.compareTo(other.position);
            return compared > 0 || compared == 0 && peer.compareTo(other.peer) < 0;
        }
    }

    /**
     * Returns a message for the operator while {@code --accept-loss} is waiting for its timeout; otherwise an empty
     * string.
     */
    public String note() {
        boolean waits = accepted && !peer.ensemble.isIsolated() && peer.now() < leaderSeenAt + timeoutTicks;
        return waits
                ? "--accept-loss: if no leader is elected in time (30 s by default), the connected peer with the newest"
                        + " data becomes the only voter"
                : "";
    }
}
