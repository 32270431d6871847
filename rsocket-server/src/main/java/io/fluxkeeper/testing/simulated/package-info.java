/**
 * Deterministic simulation for application tests: real peers and clients in one thread, with virtual time and a seed.
 * Start with {@link io.fluxkeeper.testing.simulated.Simulation}; it needs no test framework.
 *
 * <p>All events run on a {@code Timeline}, in the {@code VirtualLoop} of a process. Processes communicate over the
 * {@code Wire}s of a {@code Network}. {@code ReplicaHost} and {@code PeerDisk} replace the server around a replica.
 */
@NullMarked
package io.fluxkeeper.testing.simulated;

import org.jspecify.annotations.NullMarked;
