/** Replaces a running ZooKeeper ensemble, as {@code core/docs/internals/takeover.md} describes. */
@NullMarked
package io.fluxkeeper.server.takeover;

import org.jspecify.annotations.NullMarked;
