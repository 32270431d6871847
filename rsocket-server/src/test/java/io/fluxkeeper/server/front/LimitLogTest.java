package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LimitLogTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(LimitLog.class);
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private long now;
    private final LimitLog log = new LimitLog(() -> now);

    LimitLogTest() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void detach() {
        logger.detachAppender(appender);
    }

    private List<String> lines() {
        return appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void aLimitIsLoggedOnceAMinuteAndHidesNoOther() {
        for (int i = 0; i < 1_000; i++) {
            log.refusedRequest(ErrorCode.TOO_BUSY, i + " requests (requestsMax)");
        }
        log.refusedRequest(ErrorCode.TOO_BUSY, "7 bytes (unansweredBytesMax)");
        log.refusedRequest(ErrorCode.NO_NODE, "no limit");
        assertThat(lines()).hasSize(2);

        now += Duration.ofMinutes(1).toNanos();
        log.refusedRequest(ErrorCode.TOO_BUSY, "5 requests (requestsMax)");
        assertThat(lines()).hasSize(3).last().asString().contains("requestsMax", "reduce the load");
    }

    @Test
    void aClientCanNeitherFloodNorForgeTheLog() {
        for (int i = 1; i < 100; i++) {
            log.refusedRequest(ErrorCode.TOO_MANY_EPHEMERALS, "/\n" + "a".repeat(i) + " cannot be created");
        }
        assertThat(lines())
                .hasSize(LimitLog.REASONS_MAX)
                .allSatisfy(line -> assertThat(line).contains("ephemeralsMax").doesNotContain("\n"));
    }
}
