/** Helpers for displaying znodes and locks, shared by the command line and the console. Not for applications. */
@NullMarked
package io.fluxkeeper.client.inspect;

import org.jspecify.annotations.NullMarked;
