package io.fluxkeeper.server.audit;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fluxkeeper.server.loop.Delays;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SlowRequestsLimitTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(SlowRequests.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final LogThread thread = new LogThread();
    private final AtomicLong now = new AtomicLong();
    private final SlowRequests slow = new SlowRequests(5, thread, new Delays(), now::get);

    @AfterEach
    void detach() {
        logger.detachAppender(lines);
    }

    private void log(int times) {
        for (int i = 0; i < times; i++) {
            slow.log(
                    new SlowRequests.Requester("fluxkeeper", new InetSocketAddress("127.0.0.1", 5), List.of()),
                    new SlowRequests.Request("znode.get", "/a", false, null),
                    0,
                    6);
        }
    }

    @Test
    void logsTenPerMinuteAndCountsTheRest() throws Exception {
        lines.start();
        logger.addAppender(lines);
        assertThat(slow.isSlow(5)).isFalse();
        assertThat(slow.isSlow(6)).isTrue();

        log(SlowRequests.LINES_MAX + 3);
        now.addAndGet(TimeUnit.MINUTES.toNanos(1));
        log(2);

        thread.stop().get(SOON.toSeconds(), TimeUnit.SECONDS);
        assertThat(lines.list).hasSize(SlowRequests.LINES_MAX + 2);
        assertThat(lines.list.get(SlowRequests.LINES_MAX).getFormattedMessage())
                .endsWith("; 3 similar messages were suppressed");
        assertThat(lines.list.get(SlowRequests.LINES_MAX + 1).getFormattedMessage())
                .doesNotContain("more");
    }
}
