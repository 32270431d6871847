/**
 * The replicated state. {@link io.fluxkeeper.core.state.StateMachine} applies
 * {@link io.fluxkeeper.core.state.Transaction}s to the tree, the sessions and the change log, and tracks dirty rows for
 * checkpointing. {@link io.fluxkeeper.core.state.PeerRecovery} restores the state at startup. This package knows
 * nothing about client connections or how entries are ordered.
 */
@NullMarked
package io.fluxkeeper.core.state;

import org.jspecify.annotations.NullMarked;
