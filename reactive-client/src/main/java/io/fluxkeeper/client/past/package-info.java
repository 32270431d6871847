/** Pages through the past, and applies a revert's plan. The Java client and the admin port share this. Not for applications. */
@NullMarked
package io.fluxkeeper.client.past;

import org.jspecify.annotations.NullMarked;
