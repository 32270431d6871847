/**
 * Watches and observations, implemented as cursors over the change log. Start with
 * {@link io.fluxkeeper.core.watch.Watches}, which serves each subscription according to its demand.
 * {@link io.fluxkeeper.core.watch.ChangeLog} stores the changes in blocks,
 * {@link io.fluxkeeper.core.watch.SubscriptionIndex} finds the subscriptions that match a change, and
 * {@link io.fluxkeeper.core.watch.CatchUp} advances those that are behind. Depends on the root package,
 * {@code core.tree}, {@code core.znode}, {@code core.protocol} and {@code core.binary}.
 */
@NullMarked
package io.fluxkeeper.core.watch;

import org.jspecify.annotations.NullMarked;
