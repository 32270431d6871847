/**
 * Distributed locks with fencing. Start with {@link io.fluxkeeper.client.recipe.lock.DistributedLock}.
 *
 * <p>To acquire a lock, {@link io.fluxkeeper.client.recipe.lock.LockNodeCreator} creates an ephemeral sequential lock
 * node, and {@link io.fluxkeeper.client.recipe.lock.WaitQueue} waits until no conflicting node precedes it.
 * {@code Acquisition} drives one call through these steps and deletes the node on cancellation.
 */
@NullMarked
package io.fluxkeeper.client.recipe.lock;

import org.jspecify.annotations.NullMarked;
