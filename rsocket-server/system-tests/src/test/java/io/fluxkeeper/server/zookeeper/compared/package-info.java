/**
 * Differential tests against ZooKeeper. ZooKeeper's own client runs each
 * {@link io.fluxkeeper.server.zookeeper.compared.Scenario} on ZooKeeper and on this server, and the results are
 * compared field by field.
 */
@NullMarked
package io.fluxkeeper.server.zookeeper.compared;

import org.jspecify.annotations.NullMarked;
