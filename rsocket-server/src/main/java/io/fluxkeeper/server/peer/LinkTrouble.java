package io.fluxkeeper.server.peer;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides which failed connection attempts to log. An unreachable peer is normal during startup, so it is logged once,
 * after a grace period. A rejection by the other peer is logged immediately.
 */
final class LinkTrouble {
    /** Long enough for a peer to start, even on a slow machine. */
    static final Duration STARTING = Duration.ofSeconds(20);

    private @Nullable Long silentSince;
    private boolean silenceSaid;
    private @Nullable String lastAnswer;

    /**
     * @param answered whether the reason came from the other peer
     * @return the line to log, or null if there is nothing to log
     */
    @Nullable String ofFailure(String reason, boolean answered, long nowNanos) {
        if (answered) {
            boolean isNews = !reason.equals(lastAnswer);
            lastAnswer = reason;
            return isNews ? "no link: " + reason : null;
        }
        if (silentSince == null) {
            silentSince = nowNanos;
        }
        if (silenceSaid || nowNanos - silentSince < STARTING.toNanos()) {
            return null;
        }
        silenceSaid = true;
        return "no answer for " + STARTING.toSeconds() + " s: " + reason;
    }

    void isOver() {
        silentSince = null;
        silenceSaid = false;
        lastAnswer = null;
    }
}
