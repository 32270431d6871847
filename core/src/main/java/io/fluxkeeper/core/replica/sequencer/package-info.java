/** The leader's entry to the log, which all processors share: the order of proposals, and the checks before them. */
@NullMarked
package io.fluxkeeper.core.replica.sequencer;

import org.jspecify.annotations.NullMarked;
