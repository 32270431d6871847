package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.server.config.ConfigKey;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;

/** Tests the warnings about uses of the API that released programs may rely on, but that can lose data. */
class DataLossWarningsTest {

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.fluxkeeper");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(lines);
    }

    private List<String> logged(String part) {
        return lines.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains(part))
                .toList();
    }

    @Test
    void aMemberWithoutADataDirectoryIsReported() {
        FluxkeeperServer.builder().start().flatMap(FluxkeeperServer::stop).block(SOON);
        assertThat(logged("has no data directory")).isEmpty();

        FluxkeeperServer.builder()
                .parts(FakeComponents::new)
                .set(ConfigKey.ID, "1")
                .set(ConfigKey.ENSEMBLE, "1=127.0.0.1:7501:7401")
                .start()
                .flatMap(FluxkeeperServer::stop)
                .block(SOON);
        assertThat(logged("has no data directory")).hasSize(1);
    }

    @Test
    void aWatchThatSkipsChangesIsReported() {
        FluxkeeperServer server = FluxkeeperServer.builder().start().block(SOON);
        try {
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(server.clientAddress().toString())
                    .connect()
                    .block(SOON);
            client.at("/config").put("old").block(SOON);
            Zxid seen = client.lastSeen();
            client.at("/config").put("new").block(SOON);
            WatchSpec resumed = WatchSpec.subtree("/config").after(seen);
            assertThat(client.watch(resumed).ofType(TreeEvent.OfZnode.class).blockFirst(SOON))
                    .isInstanceOf(TreeEvent.Changed.class);
            assertThat(logged("/config cannot resume")).isEmpty();

            // The change log keeps 128 MiB.
            Flux.range(0, 140)
                    .concatMap(any -> client.at("/busy").put(new byte[1_000_000]))
                    .blockLast(SOON);
            assertThat(client.watch(resumed).ofType(TreeEvent.OfZnode.class).blockFirst(SOON))
                    .isInstanceOf(TreeEvent.Present.class);
            assertThat(logged("/config cannot resume")).hasSize(1);
            client.close().block(SOON);
        } finally {
            server.stop().block(SOON);
        }
    }
}
