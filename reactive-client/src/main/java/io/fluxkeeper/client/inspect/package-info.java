/** Recognizes recipes from their znodes, and formats data for display. This is shared by the command line and the console. Not for applications. */
@NullMarked
package io.fluxkeeper.client.inspect;

import org.jspecify.annotations.NullMarked;
