/** The undo log, which keeps the znodes that changes have replaced, and the reads of the past that it serves. */
@NullMarked
package io.fluxkeeper.core.undo;

import org.jspecify.annotations.NullMarked;
