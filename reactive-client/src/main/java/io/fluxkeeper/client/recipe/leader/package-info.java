/** Leader election for applications. Start with {@link io.fluxkeeper.client.recipe.leader.Election}. */
@NullMarked
package io.fluxkeeper.client.recipe.leader;

import org.jspecify.annotations.NullMarked;
