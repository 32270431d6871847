package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import java.util.Map;

/**
 * What an operator's {@code --accept-loss} comes to. A peer that has found no leader for long enough, though such a word was
 * given here or at a peer that it is linked with, goes on as the only member: if of all those it has most. It never does so
 * without data, and others that serve are right.
 */
final class Rescue {
    private final LinkedPeer peer;
    private final int patienceTicks;
    private boolean accepted;
    private long leaderSeenAt;

    /** @param accepted whether the word was given to this peer, and counts */
    Rescue(LinkedPeer peer, boolean accepted, int patienceTicks) {
        this.peer = peer;
        this.accepted = accepted;
        this.patienceTicks = patienceTicks;
    }

    boolean isAccepted() {
        return accepted;
    }

    /** The peer has served: what the word was given for is over, also for this process. */
    void hasServed() {
        accepted = false;
    }

    /** At the beginning and at each tick. @param serving whether this peer has a leader; else one that others have will do */
    void advance(boolean serving) {
        if (serving || peer.electorate.heardAll().values().stream().anyMatch(Greeting::serves)) {
            leaderSeenAt = peer.now();
            return;
        }
        if (peer.electorate.awaitsMemberList() && peer.now() == 0) {
            return; // the stored list may name peers that --ensemble does not, and arrives with the first drain
        }
        boolean alone = peer.ensemble.isIsolated();
        boolean waited = alone || peer.now() - leaderSeenAt >= patienceTicks;
        if (waited && isWanted() && hasMost() && !decidesAlone()) {
            peer.goOnAlone();
        }
    }

    private boolean isWanted() {
        return accepted || peer.electorate.heardAll().values().stream().anyMatch(Greeting::acceptsLoss);
    }

    private boolean decidesAlone() {
        return peer.founding.isVoter() && peer.electorate.isSoleVoter();
    }

    private boolean hasMost() {
        if (peer.founding.ensembleId() == 0) {
            return false;
        }
        boolean isEmpty = peer.position().last().value() == 0;
        return (!isEmpty || peer.ensemble.isIsolated()) && most().peer().equals(peer.self());
    }

    /** Whose history the word would keep, of those that are linked; empty if nobody has one. */
    String whoHasMost() {
        Holder most = most();
        Zxid last = most.position().last();
        return last.value() == 0 ? "" : "; now that is peer " + most.peer() + ", which has changes up to " + last;
    }

    private Holder most() {
        Holder most = new Holder(peer.self(), peer.position());
        for (Map.Entry<PeerId, Greeting> other : peer.electorate.heardAll().entrySet()) {
            Holder next = new Holder(other.getKey(), other.getValue().position());
            most = next.isPreferredTo(most) ? next : most;
        }
        return most;
    }

    private record Holder(PeerId peer, Position position) {
        /** The greater history, and of equal ones that of the lower id. */
        boolean isPreferredTo(Holder other) {
            int compared = position.compareTo(other.position);
            return compared > 0 || compared == 0 && peer.compareTo(other.peer) < 0;
        }
    }

    /** What an operator should know meanwhile; empty for nothing. */
    String note() {
        boolean waits = accepted && !peer.ensemble.isIsolated() && peer.now() < leaderSeenAt + patienceTicks;
        return waits
                ? "whoever of the peers here has most goes on alone if no leader is found for a while, as --accept-loss says"
                : "";
    }
}
