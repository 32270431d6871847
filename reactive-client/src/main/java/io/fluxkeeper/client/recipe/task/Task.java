package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.client.recipe.lock.Fence;

/**
 * A task to execute.
 *
 * @param number the zero-based index of its input
 * @param failures the number of earlier failed attempts
 * @param fence guards the task's own writes: a write through the fence is rejected once this worker may have lost the
 *     task
 */
public record Task<I>(int number, I input, int failures, Fence fence) {}
