/**
 * SASL authentication of ZooKeeper clients, configured by the same JAAS file as ZooKeeper. This package does not depend
 * on the connection classes. Start with {@link io.fluxkeeper.server.zookeeper.sasl.SaslService}.
 */
@NullMarked
package io.fluxkeeper.server.zookeeper.sasl;

import org.jspecify.annotations.NullMarked;
