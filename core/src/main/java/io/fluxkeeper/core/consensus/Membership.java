package io.fluxkeeper.core.consensus;

/**
 * A peer's membership status. Only the votes, promises and acknowledgements of a {@link #FOUNDED} peer count. A peer
 * whose disk was wiped looks like a new peer, but it has forgotten its earlier promises and could break them if it
 * voted right away.
 */
public enum Membership {
    /** No ensemble yet: this is the first start, or the disk was wiped. */
    NONE,
    /** Bootstrapping: the peer has agreed to an ensemble id and is waiting for the other initial members to agree. */
    FOUNDING,
    /** The peer is new or has lost data (wiped or damaged). It catches up from a leader and does not vote. */
    LEARNER,
    /** A voter. */
    FOUNDED
}
