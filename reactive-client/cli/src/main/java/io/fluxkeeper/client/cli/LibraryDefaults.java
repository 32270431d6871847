package io.fluxkeeper.client.cli;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;

/** Turns off the library features whose initialization costs a short-lived process more than they save. */
final class LibraryDefaults {
    private LibraryDefaults() {}

    /** Must run before the libraries are loaded. The user's system properties take precedence. */
    static void apply() {
        setIfAbsent("reactor.netty.ioWorkerCount", "1");
        // The native transport would be unpacked into a temporary file at every start.
        setIfAbsent("reactor.netty.native", "false");
        setIfAbsent("io.netty.transport.noNative", "true");
        setIfAbsent("io.netty.jfr.enabled", "false");
        setIfAbsent("io.netty.leakDetection.level", "disabled");
        // Netty would inspect the process and its network interfaces, only to name channels in logs.
        setIfAbsent("io.netty.processId", "1");
        setIfAbsent("io.netty.machineId", "02:00:00:00:00:01");
        // Options of these types name their own converter.
        setIfAbsent("picocli.converters.excludes", "java.sql.*,java.time.*");
        // Netty rejects SLF4J's no-op provider, and would start java.util.logging instead.
        InternalLoggerFactory.setDefaultFactory(Slf4JLoggerFactory.INSTANCE);
    }

    private static void setIfAbsent(String key, String value) {
        System.getProperties().putIfAbsent(key, value);
    }
}
