package io.fluxkeeper.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.joran.spi.JoranException;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The appenders of an operator's Logback configuration. */
class QueuedAppenderTest {
    private static final String HANGING = "<appender name='own' class='" + Hanging.class.getName() + "'/>";

    private final LoggerContext context = new LoggerContext();
    private final StandardStreams streams = new StandardStreams(LogQueue.start("out"), LogQueue.start("err"));
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final List<String> written = new CopyOnWriteArrayList<>();

    /** Like a file on a disk that does not respond. */
    public static final class Hanging extends AppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            QueuedAppenderTest test = (QueuedAppenderTest) getContext().getObject("test");
            test.unblocked.join();
            test.written.add(event.getFormattedMessage() + " in " + event.getCallerData()[0].getFileName());
        }
    }

    @BeforeEach
    void prepare() {
        context.setMDCAdapter(new LogbackMDCAdapter());
    }

    @AfterEach
    void close() {
        unblocked.complete(null);
        context.stop();
        streams.out().close();
        streams.err().close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noCallerWaitsForAnAppender(boolean reloaded) throws JoranException {
        configure(HANGING);
        QueuedAppender.install(context, streams);
        if (reloaded) {
            configure(HANGING);
        }

        StringBuilder argument = new StringBuilder("then");
        context.getLogger("io.fluxkeeper").info("first");
        context.getLogger("io.netty").info("as it was {}", argument);
        argument.append(" and later");

        unblocked.complete(null);
        await().untilAsserted(() -> assertThat(written)
                .containsExactly("first in QueuedAppenderTest.java", "as it was then in QueuedAppenderTest.java"));
    }

    @Test
    void anAuditLineWaitsForItsAppender() throws Exception {
        configure(HANGING);
        QueuedAppender.install(context, streams);

        assertAuditWaits();

        assertThat(written).first().asString().startsWith("audited");
    }

    @Test
    void anAuditLineWaitsForRoomOnTheConsoleAndDelaysNoOtherLine() throws Exception {
        configure("<appender name='own' class='ch.qos.logback.core.ConsoleAppender'><target>System.err</target>"
                + "<encoder><pattern>%msg%n</pattern></encoder></appender>");
        QueuedAppender.install(context, streams);
        streams.err().add(unblocked::join, 0);
        streams.err().add(() -> {}, LogQueue.BYTES_MAX);

        assertAuditWaits();
    }

    private void assertAuditWaits() throws InterruptedException {
        Thread audit = new Thread(() -> context.getLogger(AuditRouting.LOGGER).info("audited"));
        audit.start();
        await().until(() -> audit.getState() == Thread.State.WAITING);
        context.getLogger("io.fluxkeeper").info("other");
        unblocked.complete(null);
        audit.join();
    }

    private void configure(String appender) throws JoranException {
        context.reset();
        context.putObject("test", this);
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        String xml =
                "<configuration>" + appender + "<root level='INFO'><appender-ref ref='own'/></root></configuration>";
        configurator.doConfigure(new ByteArrayInputStream(xml.getBytes(UTF_8)));
    }
}
