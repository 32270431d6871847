/** The definition of each request kind, and the entry point for reads. */
@NullMarked
package io.fluxkeeper.core.replica.request;

import org.jspecify.annotations.NullMarked;
