package io.fluxkeeper.server;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.Role;
import org.jspecify.annotations.Nullable;

/**
 * The current status of a peer.
 *
 * @param epoch the epoch that the peer follows or leads
 * @param leader null if no leader is known
 * @param serving whether the peer accepts requests
 * @param applied the last transaction applied
 * @param note a message for the operator; null if there is none
 */
public record PeerStatus(
        PeerId peer,
        Role role,
        Membership membership,
        long epoch,
        @Nullable PeerId leader,
        boolean serving,
        Zxid applied,
        @Nullable String note) {
    public static PeerStatus initial(PeerId peer, Zxid applied) {
        return new PeerStatus(peer, Role.LOOKING, Membership.NONE, 0, null, false, applied, null);
    }

    public PeerStatus with(Effect.Status status) {
        return new PeerStatus(
                peer,
                status.role(),
                status.membership(),
                status.epoch(),
                status.leader(),
                status.serving(),
                applied,
                status.note());
    }

    public PeerStatus with(Zxid nowApplied) {
        return new PeerStatus(peer, role, membership, epoch, leader, serving, nowApplied, note);
    }

    /**
     * Whether the peer is blocked until an operator accepts data loss. In that case the note always mentions
     * {@code --accept-loss}.
     */
    public boolean needsOperator() {
        return note != null && note.contains("--accept-loss");
    }

    /**
     * Formats the status for the log: {@code LEADING, epoch 3}; {@code FOLLOWING peer 2, epoch 3, not serving yet}.
     *
     * @param previousNote the previously logged note, which is not repeated
     */
    public String describe(@Nullable String previousNote) {
        StringBuilder text = new StringBuilder(role.name());
        if (role == Role.FOLLOWING && leader != null) {
            text.append(" peer ").append(leader);
        }
        text.append(", epoch ").append(epoch);
        if (membership == Membership.LEARNER) {
            text.append(", without a vote until a leader confirms this peer");
        }
        if (!serving && role != Role.LOOKING) {
            text.append(", not serving yet");
        }
        if (note != null && !note.equals(previousNote)) {
            text.append(": ").append(note);
        }
        return text.toString();
    }
}
