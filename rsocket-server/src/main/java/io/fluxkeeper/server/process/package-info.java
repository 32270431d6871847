/** Support for running a peer as a standalone process: flags, logging setup, and halting on heap exhaustion. */
@NullMarked
package io.fluxkeeper.server.process;

import org.jspecify.annotations.NullMarked;
