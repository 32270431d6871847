package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Tests back-pressure: responses are produced only as fast as a slow client reads them. */
@Tag("slow")
class SlowClientTest {
    private static final int VALUE_BYTES = 1_000_000;
    private static final int READS = 300;
    private static final Pattern READ_AND_ANSWERED = Pattern.compile("queued=(\\d+),recved=(\\d+),sent=(\\d+)");

    private FluxkeeperServer server;
    private String address;
    private FluxkeeperClient writer;

    @BeforeEach
    void start() {
        server = FluxkeeperServer.builder()
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .start()
                .block(SOON);
        address = server.zooKeeperAddress().orElseThrow().toString();
        writer = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
        writer.raw().create("/large", new byte[VALUE_BYTES]).block(SOON);
    }

    @AfterEach
    void stop() {
        writer.close().block(SOON);
        server.stop().block(SOON);
    }

    @Test
    void serverKeepsReadingRequestsWhileResponsesAreBackedUp() throws Exception {
        try (RawZooKeeper client = new RawZooKeeper(address)) {
            client.connect(10_000);
            for (int xid = 1; xid <= READS; xid++) {
                client.getData(xid, "/large");
            }
            client.ping();
            await().until(() -> counts()[1] == READS + 2);
            assertThat(counts()[2]).as("answers made, while nothing is taken").isLessThan(30);

            List<Integer> answered = new ArrayList<>();
            for (int i = 0; i <= READS; i++) {
                answered.add(client.take().xid());
            }
            assertThat(answered.indexOf(-2)).as("the ping's place").isLessThan(30);
            answered.remove(Integer.valueOf(-2));
            assertThat(answered).isSorted().hasSize(READS);
        }
    }

    /** Sends more data than a peer buffers of unprocessed requests. */
    @Test
    void largeWritesSentFasterThanTheyAreAppliedAllSucceed() throws Exception {
        int writes = (int) (PlatformDependent.maxDirectMemory() / 8 / VALUE_BYTES) * 3 / 2;
        String value = "x".repeat(VALUE_BYTES);
        try (RawZooKeeper client = new RawZooKeeper(address)) {
            client.connect(40_000);
            for (int xid = 1; xid <= writes; xid++) {
                client.setData(xid, "/large", value);
            }
            for (int xid = 1; xid <= writes; xid++) {
                assertThat(client.take()).extracting("xid", "error").containsExactly(xid, 0);
            }
        }
    }

    /** Returns the queued, received and answered request counts of the only connection with a session. */
    private int[] counts() throws IOException {
        Matcher found = READ_AND_ANSWERED.matcher(RawZooKeeper.word(address, "cons", false)
                .lines()
                .filter(line -> line.contains("sid="))
                .findFirst()
                .orElseThrow());
        assertThat(found.find()).isTrue();
        return new int[] {
            Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2)), Integer.parseInt(found.group(3))
        };
    }

    @Test
    void pipelinedLargeReadsAllSucceedOnTheNativePort() {
        assertThat(Flux.range(0, 100)
                        .flatMap(i -> writer.raw().get("/large"), 100)
                        .map(read -> read.data().length)
                        .collectList()
                        .block(SOON))
                .hasSize(100)
                .containsOnly(VALUE_BYTES);
    }
}
