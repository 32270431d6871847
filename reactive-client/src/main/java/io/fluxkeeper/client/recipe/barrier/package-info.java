/**
 * Recipes for waiting on other processes: {@link io.fluxkeeper.client.recipe.barrier.Latch} waits for a number of
 * events, and {@link io.fluxkeeper.client.recipe.barrier.Barrier} for a number of parties.
 */
@NullMarked
package io.fluxkeeper.client.recipe.barrier;

import org.jspecify.annotations.NullMarked;
