package io.fluxkeeper.testing.simulated;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Fails when something stays outstanding for too long while nothing stands in its way. */
final class ProgressDeadline {

    private final Timeline timeline;
    private final String check;
    private final Duration bound;
    private long obstructedAtNanos;

    ProgressDeadline(Timeline timeline, String check, Duration bound) {
        this.timeline = timeline;
        this.check = check;
        this.bound = bound;
    }

    /** @param dueSinceNanos when the oldest outstanding work became due; null if there is none */
    void verify(boolean possible, @Nullable Long dueSinceNanos) {
        if (!possible) {
            obstructedAtNanos = timeline.nanos();
        } else if (dueSinceNanos != null
                && timeline.nanos() - Math.max(dueSinceNanos, obstructedAtNanos) > bound.toNanos()) {
            timeline.note("the check fails");
            throw new AssertionError(check + ": not within " + bound.toSeconds() + " s");
        }
    }
}
