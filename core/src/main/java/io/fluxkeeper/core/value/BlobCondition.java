package io.fluxkeeper.core.value;

/** The condition of a blob on one peer's disk. */
public enum BlobCondition {
    /** The blob needs no repair: it is either readable or no longer needed. */
    INTACT,
    /** Unreadable. The blob is being fetched from other peers, and reads wait for it. */
    DAMAGED,
    /** No reachable peer has a copy. Reads fail until a peer with a copy becomes reachable. */
    LOST
}
