/**
 * TLS on a peer's ports. {@link io.fluxkeeper.server.tls.PortTls} distinguishes TLS from plain connections, and
 * {@link io.fluxkeeper.server.tls.PeerTls} authenticates peers to each other. Certificate files are reloaded when they
 * change.
 */
@NullMarked
package io.fluxkeeper.server.tls;

import org.jspecify.annotations.NullMarked;
