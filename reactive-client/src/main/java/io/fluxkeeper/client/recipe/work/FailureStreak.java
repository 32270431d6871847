package io.fluxkeeper.client.recipe.work;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts retries off while all jobs of a consumer fail, so that an outage does not use up their attempts. The streak is the number of jobs
 * that have failed their first attempt since the last success. Retries do not count, because a bad job fails them all. Thread-safe.
 */
public final class FailureStreak {
    private static final Logger LOG = LoggerFactory.getLogger(FailureStreak.class);

    // Guarded by this object's monitor.
    private long jobs;
    private boolean logged;

    public synchronized void succeeded() {
        jobs = 0;
        logged = false;
    }

    /**
     * Records a failed attempt, and returns the delay of the job's retry in milliseconds. The first retry is never put off, so that a
     * brief fault costs little.
     *
     * @param failures the job's failed attempts, including this one
     */
    public synchronized long failed(Object job, RetryRules rules, int failures) {
        if (failures == 1) {
            jobs++;
            return rules.delayMillis(1);
        }
        long millis = rules.delayMillis(failures + Math.max(0, jobs - 1));
        if (!logged && failures < rules.attempts() && millis > rules.delayMillis(failures)) {
            logged = true;
            LOG.warn("{} jobs in a row have failed, such as {}, so retries wait longer until one succeeds", jobs, job);
        }
        return millis;
    }
}
