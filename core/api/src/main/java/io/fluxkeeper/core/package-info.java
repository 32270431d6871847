/**
 * Basic types shared by all of Fluxkeeper: {@link io.fluxkeeper.core.Zxid}, {@link io.fluxkeeper.core.PeerId},
 * {@link io.fluxkeeper.core.SessionId} and {@link io.fluxkeeper.core.Invariant}. Depends on no other Fluxkeeper
 * package.
 */
@NullMarked
package io.fluxkeeper.core;

import org.jspecify.annotations.NullMarked;
