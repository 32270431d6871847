package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.recipe.DoNotRetryException;
import io.fluxkeeper.client.recipe.lock.Fence;
import java.util.function.UnaryOperator;

/**
 * A task to execute.
 *
 * @param number the zero-based index of its input
 * @param failures the number of earlier failed attempts
 * @param fence guards the task's own writes: a write through the fence is rejected once this worker may have lost the
 *     task
 */
public record Task<I>(int number, I input, int failures, Fence fence) {
    /**
     * Adds writes to the transaction that records the result, so that they are applied exactly once. They are dropped if
     * the work fails or is cancelled. While a queue or a quota has no room for them, the commit waits. If the service rejects one
     * of them for another reason, the attempt counts as failed.
     *
     * <p>Call this method once per attempt, with all writes, and after any {@code retry} or {@code repeat}.
     *
     * @throws DoNotRetryException on a second call. Even if the work catches it, the work is cancelled, none of the writes is
     *     applied, and the job is set aside
     * @throws IllegalStateException if the work has already completed
     */
    public void onCommit(UnaryOperator<MultiBuilder> operations) {
        Fence.onCommit(fence, operations);
    }
}
