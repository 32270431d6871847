/**
 * The ports through which a replica's effects reach its host. The server, the simulations and the warm-up implement
 * them, and share {@link io.fluxkeeper.core.replica.host.EffectExecutor}.
 */
@NullMarked
package io.fluxkeeper.core.replica.host;

import org.jspecify.annotations.NullMarked;
