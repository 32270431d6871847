package io.fluxkeeper.core.value;

/** The condition of a blob on one peer's disk. */
public enum BlobCondition {
    /** Readable, or no longer needed. */
    INTACT,
    /** Unreadable. Other peers are being asked for it, and reads wait. */
    DAMAGED,
    /** No reachable peer has it. Reads fail, until a peer with a copy turns up. */
    LOST
}
