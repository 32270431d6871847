package io.fluxkeeper.client.cli;

import java.lang.management.ManagementFactory;

/**
 * Detects whether the JVM is still starting. It loads thousands of classes before the first response, which takes
 * seconds on a busy machine and must not be reported as a slow service. Not thread-safe.
 */
final class Startup {
    private final int stragglers;
    private long loaded;

    /** @param stragglers how many classes a process may load between two calls and still count as started */
    Startup(int stragglers) {
        this.stragglers = stragglers;
    }

    /** Whether many classes were loaded since the last call; the first call returns true. */
    boolean goesOn() {
        long before = loaded;
        loaded = ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount();
        return loaded - before > stragglers;
    }
}
