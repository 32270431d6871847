package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.PeerId;

/**
 * A Paxos proposal number: a round, with the proposer's id as a tie-breaker. A proposer never reuses a ballot, even
 * across restarts: it makes its own promise durable before it sends the ballot, and always picks a ballot above its
 * promise.
 *
 * @param number {@code round << 8 | proposer}; 0 is below all ballots. This number takes the place of the epoch in
 *     statuses and requests
 */
public record Ballot(long number) implements Comparable<Ballot> {
    static final Ballot NONE = new Ballot(0);

    private static final int PROPOSER_BITS = 8;

    public Ballot {
        if (number < 0) {
            throw new IllegalArgumentException("a Paxos ballot must not be negative: " + number);
        }
    }

    static Ballot of(long round, PeerId proposer) {
        return new Ballot(round << PROPOSER_BITS | proposer.value());
    }

    /** A bound below every proposer's ballot of that round. */
    static Ballot firstOf(long round) {
        return new Ballot(round << PROPOSER_BITS);
    }

    long round() {
        return number >>> PROPOSER_BITS;
    }

    /** The lowest ballot of {@code proposer} in a round above this one. */
    Ballot nextOf(PeerId proposer) {
        return of(round() + 1, proposer);
    }

    boolean isOf(PeerId proposer) {
        return (number & PeerId.MAX) == proposer.value();
    }

    boolean isAbove(Ballot other) {
        return number > other.number;
    }

    static Ballot max(Ballot a, Ballot b) {
        return a.number >= b.number ? a : b;
    }

    @Override
    public int compareTo(Ballot other) {
        return Long.compare(number, other.number);
    }

    /** {@code round.proposer}, as in {@code 4.1}. */
    @Override
    public String toString() {
        return round() + "." + (number & PeerId.MAX);
    }
}
