/** Migration from and to ZooKeeper: converts between its data files and a backup. */
@NullMarked
package io.fluxkeeper.server.migration;

import org.jspecify.annotations.NullMarked;
