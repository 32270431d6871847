package io.fluxkeeper.client.recipe.task;

import org.jspecify.annotations.Nullable;

/**
 * How a task has ended.
 *
 * @param number the zero-based index of its input
 * @param result null if the task failed or emitted nothing
 * @param failure the last error, if the task has used up its attempts; otherwise null
 */
public record TaskOutcome<R>(
        int number, @Nullable R result, @Nullable String failure) {}
