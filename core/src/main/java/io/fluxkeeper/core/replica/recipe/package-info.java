/** The streams of this peer's lock contenders and queue consumers. Their items are derived from the tree, so nothing here is replicated. */
@NullMarked
package io.fluxkeeper.core.replica.recipe;

import org.jspecify.annotations.NullMarked;
