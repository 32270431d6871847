package io.fluxkeeper.core.consensus.membership;

/** Which generation a peer's log belongs to. The log is {@link #CURRENT} again once the peer has served with it. */
public enum LogOrigin {
    CURRENT,
    /**
     * The peer has left a forced configuration for one that it did not see arise from it. Two recoveries at once choose nearly the same
     * epoch, so epochs cannot tell whether that is another generation.
     */
    UNCERTAIN,
    /** The log belongs to a generation that has yielded. */
    OVERRULED
}
