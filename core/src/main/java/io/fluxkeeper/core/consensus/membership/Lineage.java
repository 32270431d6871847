package io.fluxkeeper.core.consensus.membership;

/** Whether a snapshot from another peer contains all changes of this peer's own state. */
public enum Lineage {
    /** The snapshot descends from this peer's state: it has this peer's last change, with the same history. */
    GOES_ON,
    /** The snapshot lacks changes that were committed here, so it must not be installed. */
    LACKS_CHANGES,
    /**
     * The snapshot's change log starts after this peer's last change, so it cannot prove that the snapshot includes
     * that change. However, the snapshot's tree matches this peer's latest changes. This weaker evidence is sufficient
     * if the ensemble cannot have lost committed changes.
     */
    CONSISTENT,
    /**
     * The snapshot's change log does not reach back to this peer's last change, and comparing the trees is
     * inconclusive.
     */
    UNKNOWN
}
