package io.fluxkeeper.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class HeapExhaustedTest {
    @Test
    void otherUncaughtExceptionsAreLogged() throws InterruptedException {
        Logger logger = (Logger) LoggerFactory.getLogger(HeapExhausted.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        Thread.UncaughtExceptionHandler previous = Thread.getDefaultUncaughtExceptionHandler();
        try {
            Thread.setDefaultUncaughtExceptionHandler(null);
            HeapExhausted.installHandler();
            Thread worker = new Thread(
                    () -> {
                        throw new IllegalStateException("a bug");
                    },
                    "worker");
            worker.start();
            worker.join();
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(previous);
            logger.detachAppender(log);
        }

        assertThat(log.list).singleElement().satisfies(event -> {
            assertThat(event.getFormattedMessage()).contains("worker");
            assertThat(event.getThrowableProxy().getMessage()).isEqualTo("a bug");
        });
    }
}
