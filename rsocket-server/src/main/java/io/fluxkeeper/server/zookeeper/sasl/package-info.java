/**
 * SASL authentication of ZooKeeper clients, configured by the same JAAS file as ZooKeeper. Independent of connections.
 * Start with {@link io.fluxkeeper.server.zookeeper.sasl.SaslService}.
 */
@NullMarked
package io.fluxkeeper.server.zookeeper.sasl;

import org.jspecify.annotations.NullMarked;
