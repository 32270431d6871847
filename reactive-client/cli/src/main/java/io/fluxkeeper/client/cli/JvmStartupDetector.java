package io.fluxkeeper.client.cli;

import java.lang.management.ManagementFactory;

/**
 * Detects whether the JVM is still starting. The JVM loads thousands of classes before the client can handle its first
 * response. On a busy machine that takes seconds, and the command must not blame this delay on the service. Not
 * thread-safe.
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
