/**
 * JVM warm-up: runs an ensemble's latency-critical paths in memory. Depends only on core; the caller chooses the
 * algorithm. Start with {@link io.fluxkeeper.server.warmup.JvmWarmup}.
 */
@NullMarked
package io.fluxkeeper.server.warmup;

import org.jspecify.annotations.NullMarked;
