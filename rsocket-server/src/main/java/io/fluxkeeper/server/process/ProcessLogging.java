package io.fluxkeeper.server.process;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.config.AuditTarget;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/**
 * The logging of a server process. Applies the peer's configuration to Logback, whose configuration file reads it from system
 * properties, and puts a {@link LogQueue} in front of each destination.
 */
public final class ProcessLogging {
    public static final String CONFIGURATION_FILE = "logback.configurationFile";

    /** The Logback configuration uses this system property to choose which file to include. */
    private static final String FORMAT = "fluxkeeper.log.format";

    /** How long the process waits for its queued lines, for example before it exits. */
    static final Duration FLUSH_TIME_MAX = Duration.ofSeconds(2);

    /** Null unless {@link #queueOutput} was called. */
    private static volatile @Nullable StandardStreams streams;

    private ProcessLogging() {}

    /**
     * From now on, no thread waits for standard output, for standard error, or for an appender that {@link #reload} configures. Only
     * for a process that runs a peer: a tool's output must be complete, and an application owns its streams.
     */
    public static void queueOutput() {
        streams = StandardStreams.install();
        Runtime.getRuntime().addShutdownHook(new Thread(ProcessLogging::flush, "fluxkeeper-log-flush"));
    }

    /** Waits for the queued lines, for at most {@link #FLUSH_TIME_MAX}. */
    public static void flush() {
        LogQueue.flushAll(System.nanoTime() + FLUSH_TIME_MAX.toNanos());
    }

    public static long droppedLines() {
        return LogQueue.dropped();
    }

    /** Selects the configured log format, unless the system property is already set. */
    public static void selectFormat(ConfigText text) {
        System.getProperties().putIfAbsent(FORMAT, text.get(ConfigKey.LOG_FORMAT));
    }

    /**
     * Reloads Logback's configuration file. Logback first loads the file when any class creates a logger, which can
     * happen before the peer's configuration has been read. Existing loggers follow the new configuration.
     *
     * <p>Does nothing if a program calls {@link Main#execute} without Logback, or without naming a Logback
     * configuration file.
     */
    public static void reload() {
        reload(new AuditTarget(false, null), Path.of(""));
    }

    /** Like {@link #reload()}, and opens the audit log of a peer with this data directory. */
    public static void reload(AuditTarget audit, Path data) {
        AuditFile.configure(audit, data);
        ILoggerFactory factory = LoggerFactory.getILoggerFactory();
        if (System.getProperty(CONFIGURATION_FILE) != null
                && factory.getClass().getName().equals("ch.qos.logback.classic.LoggerContext")) {
            Logback.reload(factory, audit, data);
        }
    }

    /**
     * Holds all references to Logback's classes, so that they are loaded only if this optional dependency is present.
     */
    private static final class Logback {
        private Logback() {}

        static void reload(ILoggerFactory factory, AuditTarget audit, Path data) {
            LoggerContext context = (LoggerContext) factory;
            context.reset();
            try {
                new ContextInitializer(context).autoConfig();
                if (audit.on()) {
                    AuditRouting.install(context, audit, data);
                }
                StandardStreams queued = streams;
                if (queued != null) {
                    QueuedAppender.install(context, queued);
                }
            } catch (JoranException invalid) {
                throw new ConfigException("-D" + CONFIGURATION_FILE + ": " + invalid.getMessage());
            }
        }
    }
}
