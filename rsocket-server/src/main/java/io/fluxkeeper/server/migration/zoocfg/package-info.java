/**
 * Converts a {@code zoo.cfg}. Each key is converted, explained in a comment, or reported as an error. The new
 * configuration never admits a client that ZooKeeper would have rejected. Start with {@link
 * io.fluxkeeper.server.migration.zoocfg.ZooCfg}.
 */
@NullMarked
package io.fluxkeeper.server.migration.zoocfg;

import org.jspecify.annotations.NullMarked;
