/**
 * For applications' tests: real peers and clients in one thread, with virtual time and a seed. Begin with {@link
 * io.fluxkeeper.testing.simulated.Simulation}; it needs no test framework.
 *
 * <p>Everything happens on a {@code Timeline}, in the {@code VirtualLoop} of some process. Processes talk over the
 * {@code Wire}s of a {@code Network}. {@code ReplicaHost} and {@code PeerDisk} do for a replica what a server does.
 */
@NullMarked
package io.fluxkeeper.testing.simulated;

import org.jspecify.annotations.NullMarked;
