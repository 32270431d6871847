package io.fluxkeeper.client.cli;

import java.lang.management.ManagementFactory;

/**
 * Tells whether this process is still starting. A JVM loads thousands of classes before its first answer. On a busy
 * machine that takes seconds, which the service must not be blamed for. For one thread.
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
