package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Tracks reports of a second process that uses this peer's id. A newly started peer that gets such a report stays out
 * of elections for a while; otherwise, clones of two data directories could elect a leader while the real ensemble is
 * serving. A serving peer that has been up for a while carries on, since the other process may be the clone.
 */
final class SecondProcess {
    private final int patienceTicks;
    private @Nullable PeerId toldBy;
    private long until;

    SecondProcess(int patienceTicks) {
        this.patienceTicks = patienceTicks;
    }

    /** @return whether this peer must leave its role */
    boolean heard(PeerId by, boolean serves, long now) {
        if (serves && now >= patienceTicks) {
            return false;
        }
        boolean isNews = !isKnown(now);
        toldBy = by;
        until = now + patienceTicks;
        return isNews;
    }

    /** Clears the report once the reporting peer accepts this peer's link, since the other process has then left it. */
    void linkedWith(PeerId peer) {
        if (peer.equals(toldBy)) {
            toldBy = null;
        }
    }

    boolean isKnown(long now) {
        return toldBy != null && now < until;
    }
}
