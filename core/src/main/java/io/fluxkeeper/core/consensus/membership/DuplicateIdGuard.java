package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Tracks reports that a second process is using this peer's id. If this peer has just started or is not serving, it
 * stays out of elections for a while after a report. Without this rule, clones of two data directories could elect a
 * second leader while the real ensemble is serving. If this peer is serving and has been up for a while, it ignores the
 * report, because the other process may be the clone.
 */
public final class DuplicateIdGuard {
    private final int timeoutTicks;
    private @Nullable PeerId reportedBy;
    private String why = "";
    private long until;

    public DuplicateIdGuard(int timeoutTicks) {
        this.timeoutTicks = timeoutTicks;
    }

    /** Handles a report that another process uses this peer's id. Returns whether this peer must leave its role. */
    public boolean onReport(PeerId by, String report, boolean serves, long now) {
        if (serves && now >= timeoutTicks) {
            return false;
        }
        boolean isNew = !isActive(now);
        reportedBy = by;
        why = isNew ? report : why;
        until = now + timeoutTicks;
        return isNew;
    }

    /**
     * Clears a duplicate-id report when the peer that made the report accepts this peer's connection. The accepted
     * connection shows that the other process with this id has disconnected from that peer.
     */
    public void linkedWith(PeerId peer) {
        if (peer.equals(reportedBy)) {
            reportedBy = null;
        }
    }

    /** The message for the operator while the guard is active. */
    public String note() {
        return why + "; stop one of the two processes. Until then, this process does not vote";
    }

    public boolean isActive(long now) {
        return reportedBy != null && now < until;
    }
}
