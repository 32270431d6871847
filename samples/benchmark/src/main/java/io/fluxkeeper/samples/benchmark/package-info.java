/**
 * Measures an ensemble under closed-loop load, and compares it with a bare RSocket echo, ZooKeeper or another build.
 * Depends on both client libraries, RSocket, HdrHistogram and the child process helpers. Start with
 * {@link io.fluxkeeper.samples.benchmark.Benchmark}.
 */
@NullMarked
package io.fluxkeeper.samples.benchmark;

import org.jspecify.annotations.NullMarked;
