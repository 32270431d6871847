/**
 * Admission control for the replicated state. Before a write is logged, the peer that received it estimates its cost
 * and may reject it. Because these checks precede replication, the limits are not part of the semantics version and may
 * differ between peers.
 */
@NullMarked
package io.fluxkeeper.core.admission;

import org.jspecify.annotations.NullMarked;
