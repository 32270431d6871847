/** The work queue on which shared queues and tasks run. Not part of the API. */
@NullMarked
package io.fluxkeeper.client.recipe.work;

import org.jspecify.annotations.NullMarked;
