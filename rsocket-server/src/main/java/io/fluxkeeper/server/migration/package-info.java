/** Migration from ZooKeeper: converts its data files into a backup, from which a new ensemble is restored. */
@NullMarked
package io.fluxkeeper.server.migration;

import org.jspecify.annotations.NullMarked;
