/**
 * The quickstart: an ensemble, a watch and a leader failure. Depends on the client and the child process helpers. Start
 * with {@link io.fluxkeeper.samples.quickstart.Quickstart}.
 */
@NullMarked
package io.fluxkeeper.samples.quickstart;

import org.jspecify.annotations.NullMarked;
