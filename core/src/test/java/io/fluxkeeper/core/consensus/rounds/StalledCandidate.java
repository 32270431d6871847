package io.fluxkeeper.core.consensus.rounds;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.paxos.PaxosMessage;
import io.fluxkeeper.core.consensus.zab.ZabMessage;

/** Catches the next candidate with a single promise, and keeps it from noticing that the peer which promised is gone. */
final class StalledCandidate {
    private final BroadcastCluster cluster;
    private Phase phase = Phase.NONE;
    private BroadcastHost candidate;
    private BroadcastHost promiser;
    private boolean promised;
    private Runnable noticeDeadLink;

    private enum Phase {
        NONE,
        AWAITED,
        ASKING,
        PAUSED,
        RESUMED
    }

    StalledCandidate(BroadcastCluster cluster) {
        this.cluster = cluster;
    }

    BroadcastHost candidate() {
        return candidate;
    }

    BroadcastHost promiser() {
        return promiser;
    }

    void await() {
        phase = Phase.AWAITED;
    }

    /** A write would put the other peers ahead of the candidate, which would then give up. */
    boolean isPending() {
        return phase != Phase.NONE && phase != Phase.RESUMED;
    }

    void onMessage(PeerId from, PeerId to, PeerMessage message) {
        if (phase == Phase.AWAITED
                && (message instanceof ZabMessage.LeaderInfo || message instanceof PaxosMessage.Prepare)) {
            phase = Phase.ASKING;
            candidate = cluster.host(from);
        } else if (phase == Phase.ASKING && to.equals(candidate.id())) {
            promised |= message instanceof ZabMessage.AckEpoch || message instanceof PaxosMessage.Promise;
        }
    }

    /** Only the peer that would be the first to hear the candidate does. */
    boolean isSilent(PeerId from, PeerId to) {
        if (phase != Phase.ASKING || !from.equals(candidate.id())) {
            return false;
        }
        if (promiser == null) {
            promiser = cluster.host(to);
        }
        return !to.equals(promiser.id());
    }

    boolean isUnreachable(BroadcastCluster.Pair pair) {
        return (phase == Phase.PAUSED || phase == Phase.RESUMED)
                && (pair.low().equals(candidate.id()) || pair.high().equals(candidate.id()))
                && (phase == Phase.PAUSED || pair.other(candidate.id()).equals(promiser.id()));
    }

    /** Returns whether the candidate was paused just now. The caller then replaces the other peer's disk. */
    boolean pauseIfPromised() {
        if (phase != Phase.ASKING) {
            return false;
        }
        if (!promised || cluster.link(candidate.id(), promiser.id()) == null) {
            phase = Phase.AWAITED;
            promiser = null;
            promised = false;
            return false;
        }
        phase = Phase.PAUSED;
        candidate.clockHeld = true;
        noticeDeadLink = cluster.dropLink(candidate.id(), promiser.id());
        cluster.isolate(candidate);
        return true;
    }

    /** Returns whether the candidate was paused, and the peer that promised has its vote again. */
    boolean resume() {
        if (phase != Phase.PAUSED) {
            phase = Phase.NONE;
            return false;
        }
        phase = Phase.RESUMED;
        candidate.clockHeld = false;
        return promiser.disk().membership() == Membership.FOUNDED;
    }

    /** Call after the other faults have ended, and before links are made. */
    void onHealing() {
        if (phase == Phase.PAUSED) {
            candidate.clockHeld = true;
            return;
        }
        if (phase == Phase.RESUMED) {
            noticeDeadLink.run();
        }
        phase = Phase.NONE;
    }
}
