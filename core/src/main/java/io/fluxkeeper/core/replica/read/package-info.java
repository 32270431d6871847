/** The read path: freshness, consistent listings, and the bounds on responses. */
@NullMarked
package io.fluxkeeper.core.replica.read;

import org.jspecify.annotations.NullMarked;
