/** Fluxkeeper as the store of ShedLock. */
@NullMarked
package io.fluxkeeper.spring.shedlock;

import org.jspecify.annotations.NullMarked;
