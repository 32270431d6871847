/**
 * Deterministic simulation of a whole ensemble on one thread: replicas on simulated disks and a simulated network,
 * clients that record their replies, and checkers that do not depend on replica internals. One seed determines the
 * entire run. Start at {@link io.fluxkeeper.core.simulation.Simulation}.
 */
@org.jspecify.annotations.NullMarked
package io.fluxkeeper.core.simulation;
