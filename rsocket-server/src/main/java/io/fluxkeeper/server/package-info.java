/**
 * Entry points for running a peer: {@link io.fluxkeeper.server.Main} as a process,
 * {@link io.fluxkeeper.server.FluxkeeperServer} and {@link io.fluxkeeper.server.EmbeddedEnsemble} within another
 * program. Depends on all of {@code server.*} and core; only {@code PeerAssembly} knows the implementations. Start with
 * {@code RunningPeer}.
 */
@NullMarked
package io.fluxkeeper.server;

import org.jspecify.annotations.NullMarked;
