/**
 * Distributed task execution. Start with {@link io.fluxkeeper.client.recipe.task.Tasks}.
 */
@NullMarked
package io.fluxkeeper.client.recipe.task;

import org.jspecify.annotations.NullMarked;
