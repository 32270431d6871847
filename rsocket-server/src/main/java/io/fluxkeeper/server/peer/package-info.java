/**
 * Links to other peers over RSocket: one connection per pair, with two ordered message streams (lanes) in each
 * direction, plus snapshot transfer. Depends on core, the ports of {@code server.loop}, RSocket and Reactor Netty.
 * Start with {@link io.fluxkeeper.server.peer.PeerLinks}.
 */
@NullMarked
package io.fluxkeeper.server.peer;

import org.jspecify.annotations.NullMarked;
