/** Runs {@code core.repair} beside a peer, and answers the repair requests of other peers. */
@NullMarked
package io.fluxkeeper.server.repair;

import org.jspecify.annotations.NullMarked;
