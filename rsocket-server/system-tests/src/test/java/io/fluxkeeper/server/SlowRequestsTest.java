package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.server.admin.HealthState;
import io.fluxkeeper.server.audit.SlowRequests;
import io.fluxkeeper.server.config.ConfigKey;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests the slow request log of a real peer whose disk or replica stalls. */
@Tag("slow")
class SlowRequestsTest {
    private static final int HELD_UP_MILLIS = 600;

    private final Logger logger = (Logger) LoggerFactory.getLogger(SlowRequests.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final StallingComponents parts = new StallingComponents(new HealthState());
    private FluxkeeperServer server;

    @BeforeEach
    void start() {
        lines.start();
        logger.addAppender(lines);
        server = FluxkeeperServer.builder()
                .parts(() -> parts)
                .meterRegistry(meters)
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(ConfigKey.SLOW_AFTER, "500ms")
                .set(ConfigKey.REPLICA_THREAD, "own")
                .start()
                .block(SOON);
        server.ready().block(SOON);
    }

    @AfterEach
    void stop() {
        server.stop().block(SOON);
        logger.detachAppender(lines);
    }

    private static void holdUp() {
        try {
            Thread.sleep(HELD_UP_MILLIS);
        } catch (InterruptedException nobodyInterruptsIt) {
            throw new AssertionError(nobodyInterruptsIt);
        }
    }

    /** Waits for a log line with the given prefix. */
    private String awaitLine(String begin) {
        return await().until(
                        () -> List.copyOf(lines.list).stream()
                                .map(ILoggingEvent::getFormattedMessage)
                                .filter(line -> line.startsWith("slow request: " + begin))
                                .findFirst()
                                .orElse(""),
                        line -> !line.isEmpty());
    }

    private static int millis(String line, String field) {
        Matcher found = Pattern.compile(" " + field + "=(\\d+)ms").matcher(line);
        assertThat(found.find()).as(line).isTrue();
        return Integer.parseInt(found.group(1));
    }

    @Test
    void slowRequestLogShowsTheCauseAndTheClient() throws Exception {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .authenticate("digest", "ann:secret")
                .connect()
                .block(SOON);

        parts.beforeAppend = SlowRequestsTest::holdUp;
        client.raw().create("/slow", null).block(SOON);
        client.when(Condition.exists("/slow")).run().block(SOON);
        parts.beforeAppend = () -> {};
        awaitLine("operation=znode.when path=\"/slow\" ");
        String write = awaitLine("operation=znode.create path=\"/slow\" ");
        assertThat(millis(write, "fsync")).isBetween(HELD_UP_MILLIS - 50, millis(write, "took"));
        assertThat(write).contains("identities=[\"ip:127.0.0.1\",\"digest:ann:x\"]", "address=127.0.0.1:");

        parts.beforeRequest = SlowRequestsTest::holdUp;
        client.raw().get("/slow").block(SOON);
        parts.beforeRequest = () -> {};
        String read = awaitLine("operation=znode.get path=\"/slow\" ");
        assertThat(millis(read, "mailbox")).isBetween(HELD_UP_MILLIS - 50, millis(read, "took"));
        client.close().block(SOON);

        try (ZooKeeper other =
                new ZooKeeper(server.zooKeeperAddress().orElseThrow().toString(), 10_000, event -> {})) {
            other.exists("/", false);
            parts.beforeAppend = SlowRequestsTest::holdUp;
            other.setData("/slow", null, -1);
            parts.beforeAppend = () -> {};
            assertThat(awaitLine("operation=znode.set path=\"/slow\" ")).contains("protocol=zookeeper");
        }
        assertThat(meters.get("fluxkeeper.client.slow").functionCounter().count())
                .isGreaterThanOrEqualTo(3);
    }
}
