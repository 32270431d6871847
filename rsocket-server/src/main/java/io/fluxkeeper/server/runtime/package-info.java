/** Assembles a peer from its parts, and starts, restarts and stops it. */
@NullMarked
package io.fluxkeeper.server.runtime;

import org.jspecify.annotations.NullMarked;
