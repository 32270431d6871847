/**
 * One peer as a pure state machine. {@link io.fluxkeeper.core.replica.Replica} turns inputs into effects: an atomic
 * broadcast orders transactions, the state machine in {@code core.state} applies them, and processors handle client
 * requests. The simulator runs these same classes.
 *
 * <p>For checkpointing, see {@link io.fluxkeeper.core.replica.Checkpointer}. For session expiry, see
 * {@link io.fluxkeeper.core.replica.session.SessionProcessor} and
 * {@link io.fluxkeeper.core.replica.session.SessionExpiry}.
 */
@NullMarked
package io.fluxkeeper.core.replica;

import org.jspecify.annotations.NullMarked;
