/**
 * Mutation tests: deliberate bugs, each of which the simulation must catch. A mutant is compiled from an edited copy of
 * the source, so production code cannot reach it. Start at {@link io.fluxkeeper.core.simulation.mutant.Mutants}.
 */
@org.jspecify.annotations.NullMarked
package io.fluxkeeper.core.simulation.mutant;
