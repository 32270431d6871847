package io.fluxkeeper.server.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggerContextListener;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.spi.AppenderAttachable;
import io.fluxkeeper.server.config.AuditTarget;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes the audit log reach its file under any Logback configuration, also after Logback has reloaded that configuration. */
final class AuditRouting implements LoggerContextListener {
    static final String LOGGER = "io.fluxkeeper.audit";
    private static final String ONLY_THE_FILE =
            "<configuration><include resource='fluxkeeper-audit-on.xml'/></configuration>";

    /** Writes the file, in a context that the operator's configuration cannot reset. Null if that configuration writes the log. */
    private final @Nullable Logger file;

    private final boolean additive;

    private AuditRouting(@Nullable Logger file, boolean additive) {
        this.file = file;
        this.additive = additive;
    }

    /** An appender that the operator has given to the audit logger replaces the default file, but not one that is named. */
    static void install(LoggerContext context, AuditTarget target, Path data) throws JoranException {
        Logger audit = context.getLogger(LOGGER);
        boolean written = writes(context, target.in(data));
        boolean ownAppender = audit.iteratorForAppenders().hasNext();
        boolean routed = written || target.file() == null && ownAppender;
        // A main log that did not get the audit lines must not be flooded with them now.
        AuditRouting routing = new AuditRouting(
                routed ? null : openFile(), audit.isAdditive() && (audit.isInfoEnabled() || written && !ownAppender));
        routing.onReset(context);
        context.addListener(routing);
    }

    /** Whether the logger or an ancestor already writes to the file, which two appenders must not share. */
    private static boolean writes(LoggerContext context, Path file) {
        List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
        for (String name : List.of(LOGGER, "io.fluxkeeper", "io", Logger.ROOT_LOGGER_NAME)) {
            Logger logger = context.getLogger(name);
            logger.iteratorForAppenders().forEachRemaining(appenders::add);
            if (!logger.isAdditive()) {
                break;
            }
        }
        return appenders.stream()
                .anyMatch(appender -> writes(appender, file.toAbsolutePath().normalize()));
    }

    private static boolean writes(Appender<?> appender, Path file) {
        if (appender instanceof AppenderAttachable<?> wrapper) {
            List<Appender<?>> wrapped = new ArrayList<>();
            wrapper.iteratorForAppenders().forEachRemaining(wrapped::add);
            return wrapped.stream().anyMatch(each -> writes(each, file));
        }
        return appender instanceof FileAppender<?> own
                && own.getFile() != null
                && Path.of(own.getFile()).toAbsolutePath().normalize().equals(file);
    }

    private static Logger openFile() throws JoranException {
        LoggerContext own = new LoggerContext();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(own);
        configurator.doConfigure(new ByteArrayInputStream(ONLY_THE_FILE.getBytes(StandardCharsets.UTF_8)));
        return own.getLogger(LOGGER);
    }

    @Override
    public void onReset(LoggerContext context) {
        Logger audit = context.getLogger(LOGGER);
        audit.setLevel(Level.INFO);
        audit.setAdditive(additive);
        Logger destination = file;
        if (destination != null) {
            Appender<ILoggingEvent> forward = new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent line) {
                    destination.callAppenders(line);
                }
            };
            forward.setContext(context);
            forward.start();
            audit.addAppender(forward);
        }
    }

    @Override
    public boolean isResetResistant() {
        return true;
    }

    @Override
    public void onLevelChange(Logger logger, @Nullable Level level) {
        if (logger.getName().equals(LOGGER) && !Level.INFO.equals(level)) {
            logger.setLevel(Level.INFO);
        }
    }

    @Override
    public void onStart(LoggerContext context) {}

    @Override
    public void onStop(LoggerContext context) {}
}
