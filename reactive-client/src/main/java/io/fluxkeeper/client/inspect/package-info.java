/** What the command line and the server's console share to present znodes and locks. Not for applications. */
@NullMarked
package io.fluxkeeper.client.inspect;

import org.jspecify.annotations.NullMarked;
