/**
 * Tests SASL authentication with ZooKeeper's own client. The client's settings are JVM-wide, so it runs in a separate
 * process.
 */
@NullUnmarked
package io.fluxkeeper.server.zookeeper.sasl;

import org.jspecify.annotations.NullUnmarked;
