package io.fluxkeeper.server.process;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/** Stands in front of an appender of any Logback configuration, so that only the audit log's thread ever waits for it. */
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    /** The estimated heap sizes of an event without its message, and of one of its stack frames. */
    private static final int EVENT_BYTES = 200;

    private static final int FRAME_BYTES = 50;

    private final Appender<ILoggingEvent> target;
    private final LogQueue queue;

    /** Whether the target writes to one of the {@link StandardStreams}, whose queue is then {@link #queue}. */
    private final boolean console;

    private QueuedAppender(Appender<ILoggingEvent> target, StandardStreams streams) {
        this.target = target;
        // A subclass may write elsewhere.
        this.console = target.getClass() == ConsoleAppender.class;
        if (console) {
            String stream = ((ConsoleAppender<?>) target).getTarget();
            this.queue = stream.equals(ConsoleTarget.SystemErr.getName()) ? streams.err() : streams.out();
        } else {
            this.queue = LogQueue.start("the appender " + target.getName());
        }
        setName(target.getName());
        setContext(target.getContext());
        start();
    }

    /** Wraps the context's appenders, now and whenever Logback has reloaded its configuration. */
    static void install(LoggerContext context, StandardStreams streams) {
        wrapAll(context, streams);
        context.addConfigurationEventListener(event -> {
            switch (event.getEventType()) {
                case CONFIGURATION_ENDED_SUCCESSFULLY, CONFIGURATION_ENDED_WITH_XML_PARSING_ERRORS ->
                    wrapAll(context, streams);
                default -> {}
            }
        });
    }

    private static void wrapAll(LoggerContext context, StandardStreams streams) {
        IdentityHashMap<Appender<ILoggingEvent>, QueuedAppender> wrappers = new IdentityHashMap<>();
        for (Logger logger : context.getLoggerList()) {
            List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
            logger.iteratorForAppenders().forEachRemaining(appenders::add);
            for (Appender<ILoggingEvent> appender : appenders) {
                if (!(appender instanceof QueuedAppender)) {
                    logger.addAppender(wrappers.computeIfAbsent(appender, each -> new QueuedAppender(each, streams)));
                    logger.detachAppender(appender);
                }
            }
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        // The audit log has its own thread, and throttles clients instead of dropping lines while its destination is
        // slow.
        boolean audit = event.getLoggerName().equals(AuditRouting.LOGGER);
        if (audit && console) {
            queue.awaitRoom();
        }
        if (audit || console) {
            target.doAppend(event);
        } else {
            event.prepareForDeferredProcessing();
            long bytes = sizeOf(event);
            queue.add(() -> target.doAppend(event), bytes);
        }
    }

    /** Also makes the event record its caller, which a pattern may print and the queue's thread cannot know. */
    private static long sizeOf(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        return EVENT_BYTES
                + (long) FRAME_BYTES * event.getCallerData().length
                + 2L * String.valueOf(event.getFormattedMessage()).length()
                + (thrown == null ? 0 : 2L * ThrowableProxyUtil.asString(thrown).length());
    }

    @Override
    public synchronized void stop() {
        if (!isStarted()) {
            return; // several loggers share this appender
        }
        super.stop();
        if (console) {
            target.stop();
        } else {
            queue.add(target::stop, 0);
            queue.close();
            queue.flush(System.nanoTime() + ProcessLogging.FLUSH_TIME_MAX.toNanos());
        }
    }
}
