package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.ServerReply;
import org.jspecify.annotations.Nullable;

/**
 * The result of querying one address for its status.
 *
 * @param address as {@code HOST:PORT}
 * @param status the peer's status; null if the query failed
 * @param failure why the query failed; null if it succeeded
 */
public record PeerStatus(
        String address,
        ServerReply.@Nullable Status status,
        @Nullable FluxkeeperException failure) {}
