/** The state and interfaces that all processors of one replica share. */
@NullMarked
package io.fluxkeeper.core.replica.context;

import org.jspecify.annotations.NullMarked;
