/** The names of the znodes of locks and queues, which peers and clients of all releases must read in the same way. */
@NullMarked
package io.fluxkeeper.core.layout;

import org.jspecify.annotations.NullMarked;
