/**
 * Shared values: {@link io.fluxkeeper.client.recipe.config.Setting} maps one znode or a whole subtree to an object, and
 * {@link io.fluxkeeper.client.recipe.config.Counter} holds a number.
 */
@NullMarked
package io.fluxkeeper.client.recipe.config;

import org.jspecify.annotations.NullMarked;
