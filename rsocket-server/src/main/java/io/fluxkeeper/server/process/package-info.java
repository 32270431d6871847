/** What only a peer in its own process needs: flags, logging setup, and the exit when the heap is exhausted. */
@NullMarked
package io.fluxkeeper.server.process;

import org.jspecify.annotations.NullMarked;
