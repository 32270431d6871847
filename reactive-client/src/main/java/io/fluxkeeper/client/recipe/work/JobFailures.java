package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.DoNotRetryException;
import io.fluxkeeper.client.recipe.support.RecipeMeters;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Describes, logs and counts the failed attempts of one queue or run. */
record JobFailures(FluxkeeperClient client, ZnodePath recipe, RetryRules rules) {
    /** Applications know these messages under the consumer's name. */
    private static final Logger LOG = LoggerFactory.getLogger(QueueConsumer.class);

    private static final int CAUSES_MAX = 20;

    /** A stored reason is cut off, so the wrapping exceptions must leave room for the root cause. */
    private static final int WRAPPERS_CHARACTERS_MAX = 300;

    private static final String CAUSED_BY = "; caused by ";

    /** Whether the job must be set aside after this failure. */
    boolean isLast(int failures, Throwable why) {
        return failures >= rules.attempts() || forbidsRetry(why);
    }

    static boolean forbidsRetry(Throwable why) {
        return hasCause(why, DoNotRetryException.class::isInstance);
    }

    /** Tests the failure itself too. */
    static boolean hasCause(Throwable failure, Predicate<Throwable> test) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth <= CAUSES_MAX; depth++, cause = cause.getCause()) {
            if (test.test(cause)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the reason to store.
     *
     * @param failures the number of failed attempts, including this one
     */
    String report(Object job, int failures, Throwable why) {
        String reason = describe(why);
        boolean last = isLast(failures, why);
        LOG.warn(
                "attempt " + failures + " of " + rules.attempts() + " at " + job + " failed: " + reason,
                failures == 1 || last ? why : null);
        RecipeMeters.of(client).jobFailed(recipe, last);
        return reason;
    }

    /**
     * Returns the reason to store for a job that appears to crash its workers.
     *
     * @param kind "task" or "element"
     */
    String reportCrashes(Object job, String kind, int starts) {
        String reason = "the " + kind + " was started " + starts + " times but never finished";
        LOG.warn("{} is set aside, because it may be crashing its workers: {}", job, reason);
        RecipeMeters.of(client).jobFailed(recipe, true);
        return reason;
    }

    /** Leaves out a cause whose message its wrapper repeats. */
    private static String describe(Throwable failure) {
        String text = failure.toString();
        Throwable cause = failure.getCause();
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++, cause = cause.getCause()) {
            String message = cause.getMessage();
            int quotedAt = text.indexOf(message == null || message.isEmpty() ? cause.toString() : message);
            if (quotedAt < 0 || quotedAt > WRAPPERS_CHARACTERS_MAX) {
                String wrappers = text.length() <= WRAPPERS_CHARACTERS_MAX
                        ? text
                        : text.substring(0, WRAPPERS_CHARACTERS_MAX) + "...";
                text = wrappers + CAUSED_BY + cause;
            }
        }
        return text;
    }
}
