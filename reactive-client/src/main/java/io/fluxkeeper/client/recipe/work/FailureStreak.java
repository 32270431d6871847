package io.fluxkeeper.client.recipe.work;

import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Slows a consumer down while all its jobs fail, so that an outage does not use up their attempts. The streak is the number of jobs
 * that have failed their first attempt since the last success. Retries do not count, because a bad job fails them all. Thread-safe.
 */
public final class FailureStreak {
    private static final Duration PAUSE_MIN = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    // Written under this object's monitor.
    private volatile long jobs;
    private volatile Sinks.Empty<Void> ended = Sinks.empty();

    public void succeeded() {
        if (jobs == 0) {
            return;
        }
        Sinks.Empty<Void> pauses;
        synchronized (this) {
            jobs = 0;
            pauses = ended;
            ended = Sinks.empty();
        }
        pauses.tryEmitEmpty();
    }

    /**
     * Records a failed attempt, and returns the delay of the job's retry in milliseconds. The first retry is never put off, so that a
     * brief fault costs little.
     *
     * @param failures the job's failed attempts, including this one
     */
    public synchronized long failed(RetryRules rules, int failures) {
        if (failures == 1) {
            jobs = jobs + 1;
            return rules.delayMillis(1);
        }
        return rules.delayMillis(Math.max(failures, jobs));
    }

    /** Completes when a free slot may take a job. The pause doubles each time that another job per slot has failed. */
    Mono<Void> pause(int slots, Mono<Void> stopping) {
        Sinks.Empty<Void> success = ended;
        long rounds = (jobs - 1) / slots;
        return rounds <= 0
                ? Mono.empty()
                : Mono.firstWithSignal(
                        stopping,
                        success.asMono(),
                        Mono.delay(Duration.ofMillis(RetryRules.doubled(PAUSE_MIN, rounds - 1, PAUSE_MAX)))
                                .then());
    }
}
