/**
 * The client's session: failover between peers, heartbeats, pending reads and writes, and session expiry. Unless stated
 * otherwise, everything here is confined to the client's {@link io.fluxkeeper.client.connection.ClientLoop}. Depends on
 * the public types of {@code client}, and on {@code client.connection}, {@code client.watch} and {@code core.protocol}.
 * Start with {@link io.fluxkeeper.client.session.ClientSession}.
 */
@NullMarked
package io.fluxkeeper.client.session;

import org.jspecify.annotations.NullMarked;
