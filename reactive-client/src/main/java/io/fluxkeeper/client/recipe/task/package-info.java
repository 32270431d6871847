/**
 * Distributed task execution. Start with {@link io.fluxkeeper.client.recipe.task.Tasks}.
 *
 * <p>Tasks are grouped into pages, which are assigned to workers as partitions.
 * {@link io.fluxkeeper.client.recipe.task.TaskPageRunner} runs the tasks of one page and updates its {@code PageState}
 * in the same transaction as each result.
 */
@NullMarked
package io.fluxkeeper.client.recipe.task;

import org.jspecify.annotations.NullMarked;
