/**
 * Entry points for running a peer. {@link io.fluxkeeper.server.Main} runs a peer as a process.
 * {@link io.fluxkeeper.server.FluxkeeperServer} and {@link io.fluxkeeper.server.EmbeddedEnsemble} run peers within
 * another program. This package depends on all of {@code server.*} and core, but only {@code PeerAssembly} refers to
 * the implementations of a peer's components. Start reading at {@code RunningPeer}.
 */
@NullMarked
package io.fluxkeeper.server;

import org.jspecify.annotations.NullMarked;
