/**
 * Runs peers and other servers as child processes of a sample. Depends only on the JDK. Start with
 * {@link io.fluxkeeper.samples.processes.LocalEnsemble}.
 */
@NullMarked
package io.fluxkeeper.samples.processes;

import org.jspecify.annotations.NullMarked;
