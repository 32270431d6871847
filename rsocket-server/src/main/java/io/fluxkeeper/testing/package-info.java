/**
 * Test support for applications: {@link io.fluxkeeper.testing.FluxkeeperExtension} starts an ensemble and injects
 * faults. This is the only package that needs JUnit 5 on the class path.
 */
@NullMarked
package io.fluxkeeper.testing;

import org.jspecify.annotations.NullMarked;
