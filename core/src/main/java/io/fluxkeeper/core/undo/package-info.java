/** The undo log. It is replicated state, so the rules of a released semantics version can never change. */
@NullMarked
package io.fluxkeeper.core.undo;

import org.jspecify.annotations.NullMarked;
