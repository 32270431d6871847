package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides whether a quorum has held its promises to a candidate at one moment. A peer whose disk is replaced forgets its
 * promise, and the old leader may readmit it before the candidate sees the link break. Promises that arrive one after the
 * other therefore prove nothing, until their peers answer, on the same links, a round that began after all had arrived.
 */
public final class Promises {
    private final LinkedPeer candidate;
    private final Map<PeerId, Held> held = new TreeMap<>();

    /** The first and the last round at whose start a peer is known to have held its promise. */
    private record Held(long first, long last) {
        static final Held NEVER = new Held(0, -1);

        boolean covers(long round) {
            return first <= round && round <= last;
        }
    }

    public Promises(LinkedPeer candidate) {
        this.candidate = candidate;
    }

    /** @param nextRound a number above that of every round so far, and not above that of any later round */
    public void add(PeerId peer, long nextRound) {
        held.put(peer, new Held(nextRound, nextRound - 1));
    }

    /** Call when the peer's link breaks. */
    public void remove(PeerId peer) {
        held.remove(peer);
    }

    public void answered(PeerId peer, long round) {
        held.computeIfPresent(peer, (_, before) -> new Held(before.first(), Math.max(before.last(), round)));
    }

    /** Whether a promise has arrived since the given round began, so that only a new round can confirm it. */
    public boolean hasArrivedSince(long round) {
        return held.values().stream().anyMatch(promise -> promise.first() > round);
    }

    /** A single promise needs no round: the candidate held its own promise when that one was made. */
    public boolean areConfirmed() {
        return isQuorum(_ -> false)
                || held.entrySet().stream()
                        .anyMatch(one -> isQuorum(one.getKey()::equals)
                                || isHeldByQuorum(one.getValue().first()));
    }

    private boolean isHeldByQuorum(long round) {
        return isQuorum(voter -> held.getOrDefault(voter, Held.NEVER).covers(round));
    }

    private boolean isQuorum(Predicate<PeerId> others) {
        return candidate
                .voterTracker
                .quorum()
                .isReachedWhere(voter ->
                        voter.equals(candidate.self()) || others.test(voter) && candidate.voterTracker.trusts(voter));
    }
}
