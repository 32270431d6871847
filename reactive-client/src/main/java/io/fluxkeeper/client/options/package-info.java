/**
 * Connection profiles (contexts) and option parsing, shared by the command line and the server's {@code backup}
 * command. Not API.
 */
@NullMarked
package io.fluxkeeper.client.options;

import org.jspecify.annotations.NullMarked;
