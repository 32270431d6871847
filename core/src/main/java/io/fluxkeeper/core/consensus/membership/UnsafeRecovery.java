package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.log.LogPosition;
import java.util.Map;

/**
 * Unsafe recovery ({@code --accept-loss}). Recovery starts when this peer or a connected peer was started with the
 * flag, and no leader appears within a timeout. The connected peer with the newest data then forces a configuration
 * with itself as the only voter. A peer without data forces a configuration only if it has no other peer to contact.
 * Recovery never starts while a connected peer is serving.
 */
public final class UnsafeRecovery {
    private final PeerId self;
    private final int timeoutTicks;
    private boolean accepted;
    private long leaderSeenAt;

    /**
     * This peer and the connected ones.
     *
     * @param isolated whether this peer has no other peer to contact
     * @param others the latest state of each connected peer
     */
    public record Survivors(
            boolean serves, boolean isolated, LogPosition position, Map<PeerId, MembershipState> others) {}

    /**
     * Creates the unsafe recovery state for this boot.
     *
     * @param accepted whether {@code --accept-loss} is in effect at this peer
     */
    public UnsafeRecovery(PeerId self, boolean accepted, int timeoutTicks) {
        this.self = self;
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
     * Returns whether this peer is the one to force a configuration now. Call at startup and on every tick. The timeout
     * restarts whenever this peer or a connected one is serving.
     */
    public boolean advance(Survivors survivors, long now) {
        if (survivors.serves() || survivors.others().values().stream().anyMatch(MembershipState::serves)) {
            leaderSeenAt = now;
            return false;
        }
        boolean waited = survivors.isolated() || now - leaderSeenAt >= timeoutTicks;
        return waited && isRequested(survivors) && hasNewestData(survivors);
    }

    /** Whether this peer's {@code --accept-loss} is waiting for its timeout. */
    public boolean isPending(boolean isolated, long now) {
        return accepted && !isolated && now < leaderSeenAt + timeoutTicks;
    }

    private boolean isRequested(Survivors survivors) {
        return accepted || survivors.others().values().stream().anyMatch(MembershipState::acceptsLoss);
    }

    private boolean hasNewestData(Survivors survivors) {
        Holder best = newest(survivors);
        return best.peer().equals(self) && (!best.isEmpty() || survivors.isolated());
    }

    /**
     * Returns a clause to append to a message for the operator. The clause names the peer whose data would survive an
     * unsafe recovery. Empty if neither this peer nor a connected peer has data.
     */
    public String newestPeerNote(Survivors survivors) {
        Holder best = newest(survivors);
        return best.isEmpty()
                ? ""
                : ". The newest data is currently on peer " + best.peer() + ", which has changes up to "
                        + best.position().last();
    }

    private Holder newest(Survivors survivors) {
        Holder best = new Holder(self, survivors.position());
        for (Map.Entry<PeerId, MembershipState> other : survivors.others().entrySet()) {
            Holder next = new Holder(other.getKey(), other.getValue().position());
            best = next.isPreferredTo(best) ? next : best;
        }
        return best;
    }

    private record Holder(PeerId peer, LogPosition position) {
        boolean isEmpty() {
            return position.last().value() == 0;
        }

        /** Prefers any data to none, then the newer log, then the lower id. */
        boolean isPreferredTo(Holder other) {
            if (isEmpty() != other.isEmpty()) {
                return other.isEmpty();
            }
            int compared = position.compareTo(other.position);
            return compared > 0 || compared == 0 && peer.compareTo(other.peer) < 0;
        }
    }
}
