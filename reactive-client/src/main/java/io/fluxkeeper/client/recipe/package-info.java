/**
 * Coordination for applications, made of znodes: one package a family, each on the public client alone. Begin with
 * {@link io.fluxkeeper.client.recipe.lock.DistributedLock}; {@code docs/recipes.md} says what each guarantees and costs. The package
 * {@code support} is what they share, and not for applications.
 */
@NullMarked
package io.fluxkeeper.client.recipe;

import org.jspecify.annotations.NullMarked;
