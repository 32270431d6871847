package io.fluxkeeper.core.consensus.membership;

/** Whether a snapshot from another peer contains all changes of this peer's own state. */
public enum Lineage {
    /** The snapshot descends from this peer's state: it has this peer's last change, with the same history. */
    GOES_ON,
    /**
     * The snapshot has this peer's last change, but this peer has applied later transactions that no change log records, such as
     * those of sessions and settings. Only an unsafe recovery can have lost these alone.
     */
    HAS_LAST_CHANGE,
    /** The snapshot lacks changes that this peer has committed, so it must not be installed. */
    LACKS_CHANGES,
    /**
     * The snapshot's tree matches this peer's latest changes, but the snapshot's change log is too short to prove that
     * the snapshot includes those changes. A matching tree is sufficient evidence if the ensemble cannot have lost
     * committed changes.
     */
    CONSISTENT,
    /**
     * The snapshot's change log does not reach back to this peer's last change, and comparing the trees is
     * inconclusive.
     */
    UNKNOWN
}
