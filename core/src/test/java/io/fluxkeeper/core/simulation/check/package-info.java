/**
 * The invariant checkers, one class per guarantee. They see only client replies, delivered entries and disk contents,
 * not replica internals. Each receives events as a {@link io.fluxkeeper.core.simulation.check.Checker} and throws a
 * {@link io.fluxkeeper.core.simulation.check.Violation} immediately. Start at
 * {@link io.fluxkeeper.core.simulation.check.Model}.
 */
@org.jspecify.annotations.NullMarked
package io.fluxkeeper.core.simulation.check;
