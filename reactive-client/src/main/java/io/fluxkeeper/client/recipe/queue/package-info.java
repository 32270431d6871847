/** A distributed queue: {@link io.fluxkeeper.client.recipe.queue.SharedQueue}. */
@NullMarked
package io.fluxkeeper.client.recipe.queue;

import org.jspecify.annotations.NullMarked;
