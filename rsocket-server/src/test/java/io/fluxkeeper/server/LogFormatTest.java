package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the log line format of the server executable. */
class LogFormatTest {
    private final LoggerContext context = new LoggerContext();

    @BeforeEach
    void configure() throws Exception {
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(getClass().getResource("/fluxkeeper-logback.xml"));
    }

    @AfterEach
    void stop() {
        context.stop();
    }

    @Test
    void eachMessageIsOneLine() {
        assertThat(line(null)).endsWith(" WARN  it failed\n").doesNotContain(";");
    }

    @Test
    void causeIsLoggedOnTheSameLine() {
        String line = line(new IllegalStateException("no commit", new IOException("disk on fire")));
        assertThat(line)
                .contains("it failed; java.lang.IllegalStateException: no commit at io.fluxkeeper.server.LogFormatTest")
                .endsWith("; Caused by: java.io.IOException: disk on fire\n");
        assertThat(line.lines()).hasSize(1);
    }

    @Test
    void quotedTextCannotInjectLinesOrTerminalControls() {
        assertThat(line("a\nERROR b\u001b[2J\u202e\u2028", null)).endsWith(" WARN  a?ERROR b?[2J??\n");
        assertThat(line(new IOException("\u001b[2J"))).contains("IOException: ?[2J");
    }

    private String line(Throwable cause) {
        return line("it failed", cause);
    }

    private String line(String message, Throwable cause) {
        ILoggingEvent event =
                new LoggingEvent("", context.getLogger("io.fluxkeeper"), Level.WARN, message, cause, null);
        ConsoleAppender<ILoggingEvent> appender = (ConsoleAppender<ILoggingEvent>)
                context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).getAppender("stderr");
        return new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8);
    }
}
