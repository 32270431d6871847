/** Leader election for applications. Start with {@link io.fluxkeeper.client.recipe.leader.Elections}. */
@NullMarked
package io.fluxkeeper.client.recipe.leader;

import org.jspecify.annotations.NullMarked;
