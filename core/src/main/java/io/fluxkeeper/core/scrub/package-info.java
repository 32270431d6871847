/** Finds damage on a peer's disk before the data is needed: in the background, or while the peer is stopped. */
@NullMarked
package io.fluxkeeper.core.scrub;

import org.jspecify.annotations.NullMarked;
