/**
 * Repairs a peer's state file and journal from other peers' intact rows and entries. This is needed when a majority of
 * peers is damaged, because there is then no leader to send a snapshot. The result is verified against the log that the
 * peer had acknowledged, so the peer can vote again without a consensus round. {@code core/docs/internals/storage.md}
 * has the rules.
 */
@NullMarked
package io.fluxkeeper.core.repair;

import org.jspecify.annotations.NullMarked;
