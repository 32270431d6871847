/** Gray failures: peers that still answer, but are paused, slow or short of disk space. */
@NullMarked
package io.fluxkeeper.core.consensus.health;

import org.jspecify.annotations.NullMarked;
