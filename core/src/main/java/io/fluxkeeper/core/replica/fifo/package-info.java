/** Requests that must be answered in the order in which they arrived on their connection, as in ZooKeeper. */
@NullMarked
package io.fluxkeeper.core.replica.fifo;

import org.jspecify.annotations.NullMarked;
