/**
 * The client API over RSocket, on TCP and WebSocket. Turns frames into
 * {@link io.fluxkeeper.core.replica.contract.ReplicaInput}s for the mailbox, and sends the replica's responses on each
 * connection's event loop. Depends on {@code core.protocol}, the inputs of {@code core.replica} and the ports of
 * {@code server.loop}. Start with {@link io.fluxkeeper.server.client.ClientListener}, then
 * {@link io.fluxkeeper.server.client.ClientConnection}.
 */
@NullMarked
package io.fluxkeeper.server.client;

import org.jspecify.annotations.NullMarked;
