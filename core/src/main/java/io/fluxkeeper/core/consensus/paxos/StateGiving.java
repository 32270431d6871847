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
 * Outgoing snapshot transfers, in any role: from a leader to a follower, or from any peer to a candidate whose ballot
 * it has promised. There is at most one per receiver. The log after the snapshot is retained, within a time and size
 * limit, until the receiver has rejoined and caught up.
 */
final class StateGiving {
    private final PaxosPeer peer;
    private final TreeMap<PeerId, Gift> gifts = new TreeMap<>();
    private long transfers;

    /** @param pinned the snapshot's position; null until the host has pinned it */
    private record Gift(
            long transfer, Bond bond, long since, @Nullable Zxid pinned) {}

    StateGiving(PaxosPeer peer) {
        this.peer = peer;
    }

    /** Starts a transfer, unless one is already running for this session. */
    void give(PeerId to, Bond bond) {
        Gift before = gifts.get(to);
        if (before != null && before.bond().equals(bond)) {
            return;
        }
        release(to);
        // The id must be unique at the receiver, across all senders and their restarts.
        long transfer =
                (bond.ballot().round() & 0x7fffff) << 40 | (long) peer.self().value() << 32 | ++transfers;
        gifts.put(to, new Gift(transfer, bond, peer.now(), null));
        peer.log.retention().pin(transfer, peer.log.history().base(), peer.votesOrWill(to));
        peer.emit(new Effect.OfferState(to, peer.linkTo(to), transfer));
    }

    void pinned(Input.StatePinned pinned) {
        Map.Entry<PeerId, Gift> found = of(pinned.transfer());
        if (found == null) {
            peer.emit(new Effect.ReleaseState(pinned.transfer()));
            return;
        }
        PeerId to = found.getKey();
        Gift gift = found.getValue();
        if (!peer.log.history().holds(pinned.zxid(), pinned.chain())) {
            drop(to, "the snapshot pinned at " + pinned.zxid() + " does not match the log");
            return;
        }
        peer.log.retention().pin(pinned.transfer(), pinned.zxid(), peer.votesOrWill(to));
        gifts.put(to, new Gift(gift.transfer(), gift.bond(), gift.since(), pinned.zxid()));
        peer.send(
                to,
                new PaxosMessage.Snap(gift.bond(), pinned.transfer(), pinned.zxid(), pinned.chain(), pinned.digest()));
    }

    /** The host has unpinned the snapshot. The log after the snapshot is retained independently of that. */
    void released(long transfer) {
        Map.Entry<PeerId, Gift> found = of(transfer);
        if (found != null && found.getValue().pinned() == null) {
            drop(found.getKey(), "could not pin a snapshot to send");
        }
    }

    /** Whether the peer, whose log ends at {@code decided}, has installed the snapshot that it was sent. */
    boolean isTaken(PeerId by, Zxid decided) {
        Gift gift = gifts.get(by);
        return gift != null && gift.pinned() != null && !gift.pinned().isAfter(decided);
    }

    /** Ends the transfer when its receiver rejoins. The log after {@code decided} is retained until it catches up. */
    void taken(PeerId by, Zxid decided) {
        Gift gift = gifts.get(by);
        if (gift != null) {
            peer.log.retention().taken(gift.transfer(), by, decided);
            end(by);
        }
    }

    /** Releases the log and the snapshot retained for a peer. */
    void release(PeerId to) {
        peer.log.retention().forget(to);
        end(to);
    }

    void releaseAll() {
        List.copyOf(gifts.keySet()).forEach(this::release);
    }

    private void end(PeerId to) {
        Gift gift = gifts.remove(to);
        if (gift != null) {
            peer.log.retention().unpin(gift.transfer());
            peer.emit(new Effect.ReleaseState(gift.transfer()));
        }
    }

    private void drop(PeerId to, String reason) {
        release(to);
        peer.disconnect(to, reason);
    }

    private Map.@Nullable Entry<PeerId, Gift> of(long transfer) {
        for (Map.Entry<PeerId, Gift> gift : gifts.entrySet()) {
            if (gift.getValue().transfer() == transfer) {
                return Map.entry(gift.getKey(), gift.getValue());
            }
        }
        return null;
    }

    void tick() {
        new TreeMap<>(gifts).forEach((to, gift) -> {
            if (peer.now() - gift.since() > peer.timing.stateTransferTicksMax()) {
                drop(to, "snapshot transfer timed out");
            } else if (peer.log.retention().isOutrun()) {
                drop(to, "snapshot transfer aborted: the log retained for it grew too large");
            }
        });
    }
}
