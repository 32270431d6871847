/**
 * Transport code shared by peer and client connections: name resolution, Happy Eyeballs and dead-peer detection.
 * Depends only on RSocket and Netty. Start with {@link io.fluxkeeper.link.LinkTransport} for outbound connections, and
 * {@link io.fluxkeeper.link.LiveConnection} for both directions.
 *
 * <p>This module is not public API, and may change in any release.
 */
@NullMarked
package io.fluxkeeper.link;

import org.jspecify.annotations.NullMarked;
