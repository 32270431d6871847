package io.fluxkeeper.client;

import org.jspecify.annotations.Nullable;

/** The write may have been applied, or may still be. Retry it only if it is idempotent. */
public final class OutcomeUnknownException extends FluxkeeperException {
    private static final long serialVersionUID = 1L;

    private final long cxid;

    /** @param cxid the write's sequence number in its session, or 0 if no number was assigned */
    public OutcomeUnknownException(long cxid, String why, @Nullable Throwable cause) {
        super((cxid == 0 ? "the write" : "write " + cxid) + " may or may not have been applied: " + why, cause);
        this.cxid = cxid;
    }

    /** The write's sequence number in its session, or 0 if no number was assigned. */
    public long cxid() {
        return cxid;
    }
}
