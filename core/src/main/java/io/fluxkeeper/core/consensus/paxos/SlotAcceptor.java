package io.fluxkeeper.core.consensus.paxos;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * The acceptor of single-decree Paxos, as in section 2.2 of "Paxos Made Simple". The rest of this package extends it to
 * many slots, and adds timeouts and persistence.
 *
 * <p>Immutable. A new state must be durable before the acceptor responds.
 *
 * @param promised the highest ballot promised or accepted
 * @param vote the last accepted proposal, which has the highest ballot; null if there is none
 */
record SlotAcceptor<V>(Ballot promised, @Nullable Vote<V> vote) {
    /** A proposal that an acceptor has accepted. */
    record Vote<V>(Ballot ballot, V value) {}

    /** An acceptor that has received no messages yet. */
    static <V> SlotAcceptor<V> empty() {
        return new SlotAcceptor<>(Ballot.NONE, null);
    }

    /**
     * Phase 1(b): if {@code n} exceeds every promised ballot, promises to accept nothing below {@code n}, and reports
     * the last accepted proposal, if any.
     *
     * <p>If {@code n} equals the promised ballot, the request is a retry by the same proposer and gets the same
     * promise.
     *
     * @return the new state, whose vote is sent with the promise; null if the request is rejected
     */
    @Nullable SlotAcceptor<V> prepare(Ballot n) {
        return promised.isAbove(n) ? null : new SlotAcceptor<>(n, vote);
    }

    /**
     * Phase 2(b): accepts the proposal unless a higher ballot has been promised.
     *
     * @return the new state; null if the proposal is rejected
     */
    @Nullable SlotAcceptor<V> accept(Ballot n, V value) {
        return promised.isAbove(n) ? null : new SlotAcceptor<>(n, new Vote<>(n, value));
    }

    /**
     * Phase 2(a): a proposer with a quorum of promises must propose the reported value with the highest ballot. It may
     * choose freely only if no value was reported.
     *
     * @param votes the votes that the quorum reported
     * @param free the value to propose if there are none
     */
    static <V> V valueToPropose(Collection<Vote<V>> votes, V free) {
        Vote<V> highest = null;
        for (Vote<V> vote : votes) {
            if (highest == null || vote.ballot().isAbove(highest.ballot())) {
                highest = vote;
            }
        }
        return highest == null ? free : highest.value();
    }
}
