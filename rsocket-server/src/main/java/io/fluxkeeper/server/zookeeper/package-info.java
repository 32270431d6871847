/**
 * The ZooKeeper wire protocol, for unmodified ZooKeeper clients. Input is split into frames
 * ({@link io.fluxkeeper.server.zookeeper.FrameReader}), decoded
 * ({@link io.fluxkeeper.server.zookeeper.ZooKeeperRequestReader}) and appended to the connection's FIFO queue in the
 * replica. Responses and events are encoded by {@link io.fluxkeeper.server.zookeeper.ReplyEncoder}.
 */
@NullMarked
package io.fluxkeeper.server.zookeeper;

import org.jspecify.annotations.NullMarked;
