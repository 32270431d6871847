/**
 * The messages of the client API: requests ({@link io.fluxkeeper.core.protocol.ClientRequest}), replies
 * ({@link io.fluxkeeper.core.protocol.ServerReply}), watch items ({@link io.fluxkeeper.core.protocol.WatchItem}), and
 * their JSON and CBOR encoding ({@link io.fluxkeeper.core.protocol.ApiCodec}). Depends on the root package and the
 * value types in {@code core.znode}.
 */
@NullMarked
package io.fluxkeeper.core.protocol;

import org.jspecify.annotations.NullMarked;
