/**
 * Repairs a peer's state file and journal from the intact rows and entries of other peers, when no leader can send a snapshot
 * because a majority is damaged. The result is verified against what the peer had acknowledged, so it gets its vote back and
 * consensus is not involved. {@code core/docs/storage.md} has the rules.
 */
@NullMarked
package io.fluxkeeper.core.repair;

import org.jspecify.annotations.NullMarked;
