/**
 * Locks that the service checks. {@link io.fluxkeeper.client.recipe.lock.DistributedLock} is the way in.
 *
 * <p>Whoever wants a lock takes a {@code Place} in its line, an ephemeral sequential znode, by way of the {@code Entrance}.
 * The {@code Line} says when it is its turn. {@code Acquisition} leads one call through this, and gives up its place
 * whenever it is cancelled.
 */
@NullMarked
package io.fluxkeeper.client.recipe.lock;

import org.jspecify.annotations.NullMarked;
