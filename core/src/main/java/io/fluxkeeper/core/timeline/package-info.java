/** Summarises the undo log for people. Nothing here is replicated, so any release may group the records differently. */
@NullMarked
package io.fluxkeeper.core.timeline;

import org.jspecify.annotations.NullMarked;
