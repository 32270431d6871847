/**
 * Coordination recipes such as locks, leader election and queues, one family per package. Start with
 * {@link io.fluxkeeper.client.recipe.lock.DistributedLock}; {@code docs/recipes.md} lists the guarantees and costs of
 * each recipe. The {@code support} package is internal.
 */
@NullMarked
package io.fluxkeeper.client.recipe;

import org.jspecify.annotations.NullMarked;
