package io.fluxkeeper.core.consensus;

/** Whether a state that another peer gives has everything that this peer's own has. */
public enum Lineage {
    /** It has the last change of this peer's state, with the same past. */
    GOES_ON,
    /** It lacks changes that were committed here. Then it must not take the place of this peer's state. */
    LACKS_CHANGES,
    /**
     * Its change log does not reach back far enough, but its tree agrees with this peer's last changes. That is enough if the ensemble
     * cannot have given up any committed changes.
     */
    CONSISTENT,
    /** Its change log does not reach back far enough, and its tree gives no reason to trust it. */
    UNKNOWN
}
