/**
 * The parts that all client protocols share: admission, authentication, resource limits, and the routing of requests to
 * the replica and of responses to their event loops. {@code server.client} implements RSocket on top of it, and
 * {@code server.zookeeper} implements the ZooKeeper protocol. Start with {@link io.fluxkeeper.server.front.FrontPort}.
 */
@NullMarked
package io.fluxkeeper.server.front;

import org.jspecify.annotations.NullMarked;
