/** Requests that must be answered in the order of their connection, as in ZooKeeper's protocol. */
@NullMarked
package io.fluxkeeper.core.replica.fifo;

import org.jspecify.annotations.NullMarked;
