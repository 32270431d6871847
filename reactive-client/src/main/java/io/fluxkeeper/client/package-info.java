/**
 * The public API of the reactive client. Start with {@link io.fluxkeeper.client.FluxkeeperClient}. Depends on the value
 * types in {@code core.protocol} and {@code core.znode}. The subpackages {@code call}, {@code session},
 * {@code watch}, {@code connection} and {@code support} are internal.
 */
@NullMarked
package io.fluxkeeper.client;

import org.jspecify.annotations.NullMarked;
