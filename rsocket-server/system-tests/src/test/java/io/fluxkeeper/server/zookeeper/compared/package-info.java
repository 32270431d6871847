/**
 * Whether a client of ZooKeeper can tell the difference: {@link io.fluxkeeper.server.zookeeper.compared.Scenario}s are played
 * by ZooKeeper's own client on ZooKeeper and on this server, and what it was told there and here is compared field by field.
 */
@NullMarked
package io.fluxkeeper.server.zookeeper.compared;

import org.jspecify.annotations.NullMarked;
