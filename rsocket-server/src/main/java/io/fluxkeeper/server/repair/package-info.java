/** Runs {@code core.repair} in the background of a running peer, and answers the repair requests of other peers. */
@NullMarked
package io.fluxkeeper.server.repair;

import org.jspecify.annotations.NullMarked;
