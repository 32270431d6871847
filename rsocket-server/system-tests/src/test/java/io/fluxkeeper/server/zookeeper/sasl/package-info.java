/**
 * ZooKeeper's own client proves names by SASL. What it reads its settings from counts for a whole process, so it runs in one
 * of its own.
 */
@NullUnmarked
package io.fluxkeeper.server.zookeeper.sasl;

import org.jspecify.annotations.NullUnmarked;
