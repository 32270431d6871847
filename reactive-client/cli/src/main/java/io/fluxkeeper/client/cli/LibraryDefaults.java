package io.fluxkeeper.client.cli;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;

/** Turns off library features that take too long to initialize for a short-lived process. */
final class LibraryDefaults {
    private LibraryDefaults() {}

    /**
     * Sets the libraries' system properties, except those that the user has set. Must run before the libraries are
     * loaded.
     */
    static void apply() {
        setIfAbsent("reactor.netty.ioWorkerCount", "1");
        // Disable the native transport, because Netty would unpack it into a temporary file at every start.
        setIfAbsent("reactor.netty.native", "false");
        setIfAbsent("io.netty.transport.noNative", "true");
        setIfAbsent("io.netty.jfr.enabled", "false");
        setIfAbsent("io.netty.leakDetection.level", "disabled");
        // Use fixed ids. Otherwise Netty inspects the process and the network interfaces to compute them, although they
        // are only used to name channels in logs.
        setIfAbsent("io.netty.processId", "1");
        setIfAbsent("io.netty.machineId", "02:00:00:00:00:01");
        // Skip loading picocli's built-in converters for these types. Options that need one declare their own.
        setIfAbsent("picocli.converters.excludes", "java.sql.*,java.time.*");
        // Force Netty to log through SLF4J. By default it rejects SLF4J's no-op provider and starts java.util.logging.
        InternalLoggerFactory.setDefaultFactory(Slf4JLoggerFactory.INSTANCE);
    }

    private static void setIfAbsent(String key, String value) {
        System.getProperties().putIfAbsent(key, value);
    }
}
