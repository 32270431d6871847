/**
 * Watches and observations: streams with back-pressure that resume from their position at any peer. Depends on the
 * public types of {@code client}, and on {@code client.connection} and {@code core.protocol}. Start with
 * {@link io.fluxkeeper.client.watch.WatchSubscription}.
 */
@NullMarked
package io.fluxkeeper.client.watch;

import org.jspecify.annotations.NullMarked;
