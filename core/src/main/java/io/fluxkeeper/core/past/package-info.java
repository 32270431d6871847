/** Reads a subtree as it was. Nothing here is replicated. */
@NullMarked
package io.fluxkeeper.core.past;

import org.jspecify.annotations.NullMarked;
