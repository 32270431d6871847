/**
 * Repairs a peer's state file and journal from other peers' intact rows and entries, when a majority is damaged and so
 * no leader can send a snapshot. The result is verified against what the peer had acknowledged, so the peer regains its
 * vote without involving consensus. {@code core/docs/internals/storage.md} has the rules.
 */
@NullMarked
package io.fluxkeeper.core.repair;

import org.jspecify.annotations.NullMarked;
