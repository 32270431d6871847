/**
 * Admission control for the replicated state. The peer that a client is connected to estimates what a write will cost
 * before the write is logged, so these limits are not part of the semantics version and may differ between peers.
 */
@NullMarked
package io.fluxkeeper.core.admission;

import org.jspecify.annotations.NullMarked;
