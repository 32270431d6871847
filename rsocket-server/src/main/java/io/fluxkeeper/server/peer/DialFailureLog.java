package io.fluxkeeper.server.peer;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides which failed connection attempts to log. An unreachable peer is normal during startup, so it is logged once,
 * after a grace period. A rejection by the other peer is logged immediately.
 */
final class DialFailureLog {
    /**
     * How long another peer may be unreachable before that is logged. Long enough for a peer to start, even on a slow
     * machine.
     */
    static final Duration STARTUP_GRACE = Duration.ofSeconds(20);

    private @Nullable Long silentSince;
    private boolean silenceLogged;
    private @Nullable String lastAnswer;

    /**
     * Records a failed attempt, and returns the message to log, or null if nothing should be logged.
     *
     * @param answered whether the reason came from the other peer
     */
    @Nullable String messageFor(String reason, boolean answered, long nowNanos) {
        if (answered) {
            boolean changed = !reason.equals(lastAnswer);
            lastAnswer = reason;
            return changed ? "no link: " + reason : null;
        }
        if (silentSince == null) {
            silentSince = nowNanos;
        }
        if (silenceLogged || nowNanos - silentSince < STARTUP_GRACE.toNanos()) {
            return null;
        }
        silenceLogged = true;
        return "no answer for " + STARTUP_GRACE.toSeconds() + " s: " + reason;
    }

    void reset() {
        silentSince = null;
        silenceLogged = false;
        lastAnswer = null;
    }
}
