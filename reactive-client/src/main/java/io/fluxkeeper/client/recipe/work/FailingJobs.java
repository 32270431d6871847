package io.fluxkeeper.client.recipe.work;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Doubles a retry's delay for each other job that is failing in the same consumer, so that an outage does not use up their attempts.
 * A job is failing from a failed attempt until it succeeds or is set aside. The success of another job does not end that, because an
 * outage may concern only some jobs. Thread-safe.
 */
public final class FailingJobs {
    private static final Logger LOG = LoggerFactory.getLogger(FailingJobs.class);

    /** A job that has not failed here again for this long has probably been finished by another consumer. */
    private static final Duration MEMORY = RetryRules.GROWN_DELAY_MAX.multipliedBy(2);

    /** Jobs that fail beside successful ones may simply be bad, and should reach the dead letters within two minutes. */
    private static final Duration PARTIAL_DELAY_MAX = RetryRules.GROWN_DELAY_MAX.dividedBy(2);

    private static final int JOBS_MAX = 1_000;

    /** The time of each job's latest failure, oldest first. Guarded by this object's monitor. */
    private final Map<String, Long> failedMillis = new LinkedHashMap<>();

    // Both are reset when no job is failing.
    private boolean logged;
    private boolean partial;

    synchronized void succeeded(String job) {
        if (!failedMillis.isEmpty()) {
            failedMillis.remove(job);
            partial = true;
        }
    }

    /** Records that a job has forbidden its retry. */
    synchronized void gaveUp(String job) {
        failedMillis.remove(job);
    }

    /**
     * Records a failed attempt, and returns the delay of the job's retry in milliseconds. The first retry is never put off, so that a
     * brief fault costs little.
     *
     * @param failures the job's failed attempts, including this one
     */
    synchronized long failed(String job, RetryRules rules, int failures) {
        long now = WorkQueue.nowMillis();
        forgetOldest(now);
        if (failedMillis.isEmpty()) {
            logged = false;
            partial = false;
        }
        failedMillis.remove(job);
        long usual = rules.delayMillis(failures);
        if (failures >= rules.attempts()) {
            return usual;
        }
        failedMillis.put(job, now);
        int jobs = failedMillis.size();
        long millis = failures == 1 ? usual : rules.delayMillis(failures + jobs - 1L);
        if (partial) {
            millis = Math.max(usual, Math.min(millis, PARTIAL_DELAY_MAX.toMillis()));
        }
        if (millis > usual && !logged) {
            logged = true;
            LOG.warn("{} jobs are failing, such as {}, so their retries wait longer", jobs, job);
        }
        return millis;
    }

    private void forgetOldest(long now) {
        Iterator<Long> times = failedMillis.values().iterator();
        while (times.hasNext() && (now - times.next() > MEMORY.toMillis() || failedMillis.size() >= JOBS_MAX)) {
            times.remove();
        }
    }
}
