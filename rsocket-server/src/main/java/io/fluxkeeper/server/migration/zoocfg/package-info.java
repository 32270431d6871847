/**
 * Converts a {@code zoo.cfg}. Each key is converted, explained in a comment, or refused; the result never admits a
 * client that ZooKeeper rejected. Start with {@link io.fluxkeeper.server.migration.zoocfg.ZooCfg}.
 */
@NullMarked
package io.fluxkeeper.server.migration.zoocfg;

import org.jspecify.annotations.NullMarked;
