package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

class ThrottledLogTest {
    private long nanos;

    @Test
    void logsAFewLinesPerMinuteAndReportsTheSuppressedCount() {
        Logger logger = (Logger) LoggerFactory.getLogger(ThrottledLogTest.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setAdditive(false);
        logger.addAppender(lines);
        ThrottledLog log = new ThrottledLog(logger, Level.WARN, () -> nanos);

        for (int i = 0; i < ThrottledLog.LINES_PER_MINUTE + 100; i++) {
            log.log("flood");
        }
        nanos += Duration.ofMinutes(1).toNanos();
        log.log("later");

        assertThat(lines.list)
                .hasSize(ThrottledLog.LINES_PER_MINUTE + 1)
                .last()
                .extracting(ILoggingEvent::getFormattedMessage)
                .isEqualTo("later (100 similar messages were suppressed)");
    }
}
