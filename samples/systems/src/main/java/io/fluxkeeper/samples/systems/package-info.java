/**
 * Shared code for the samples that run real systems: a local ensemble, a native client's view of the system's znodes,
 * and progress output. Start with {@link io.fluxkeeper.samples.systems.Story}.
 */
@NullMarked
package io.fluxkeeper.samples.systems;

import org.jspecify.annotations.NullMarked;
