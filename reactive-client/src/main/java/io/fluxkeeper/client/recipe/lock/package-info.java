/**
 * Distributed locks with fencing. Start with {@link io.fluxkeeper.client.recipe.lock.DistributedLock}.
 *
 * <p>The service keeps the wait queue. A {@code LockAttempt} holds one place in it, and {@code Acquisition} drives one call through
 * as many attempts as it takes.
 */
@NullMarked
package io.fluxkeeper.client.recipe.lock;

import org.jspecify.annotations.NullMarked;
