package io.fluxkeeper.client.cli;

import java.lang.management.ManagementFactory;

/**
 * Detects whether the JVM is still starting. It loads thousands of classes before the first response, which takes
 * seconds on a busy machine and must not be reported as a slow service. Not thread-safe.
 */
final class JvmStartupDetector {
    private final int classesTolerated;
    private long loaded;

    /** @param classesTolerated the JVM counts as starting if it loads more classes than this between two calls */
    JvmStartupDetector(int classesTolerated) {
        this.classesTolerated = classesTolerated;
    }

    /** Whether many classes were loaded since the last call; the first call returns true. */
    boolean isStarting() {
        long before = loaded;
        loaded = ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount();
        return loaded - before > classesTolerated;
    }
}
