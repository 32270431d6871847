/** A ShedLock lock provider backed by Fluxkeeper. */
@NullMarked
package io.fluxkeeper.spring.shedlock;

import org.jspecify.annotations.NullMarked;
