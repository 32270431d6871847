package io.fluxkeeper.server.client;

import static io.fluxkeeper.core.timeout.Waits.NEVER;
import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.client.ApiServer.ask;
import static io.fluxkeeper.server.client.ApiServer.refusal;
import static io.fluxkeeper.server.client.ApiServer.request;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.peer.LeakCollector;
import io.netty.buffer.Unpooled;
import io.rsocket.RSocket;
import io.rsocket.exceptions.CustomRSocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/** Tests clients that send invalid data, send too much, or do not read. Each hits a limit without affecting others. */
@Tag("slow")
class HostileClientTest {
    private static final Zxid ZXID = Zxid.of(1, 1);
    private static final int UNFINISHED_BYTES_MAX = 4 << 20;

    /** Enough for two watches, but not for three. */
    private static final int WATCH_BYTES_MAX = 3_500;

    /** Bytes that the two event loops may have read but not yet checked against the limit. */
    private static final int JUST_READ_BYTES_MAX = 2 * (128 << 10);

    private static final LoopResources TWO_LOOPS = LoopResources.create("hostile", 2, true);

    private ApiServer server = serve(limits());

    /** Returns limits small enough for tests to reach. */
    private static ClientLimits limits() {
        return limits(3, 2, 2, NEVER, 8 << 20);
    }

    private static ClientLimits limits(
            int connectionsMax,
            int connectionsPerAddressMax,
            int handshakesMax,
            Duration setupTimeout,
            int unsentBytesMax) {
        return new ClientLimits(
                4_096,
                connectionsMax,
                connectionsPerAddressMax,
                handshakesMax,
                setupTimeout,
                5,
                1 << 20,
                UNFINISHED_BYTES_MAX,
                WATCH_BYTES_MAX,
                Duration.ofMillis(500),
                Duration.ofSeconds(60),
                Duration.ofSeconds(120),
                128 << 10,
                256 << 10,
                unsentBytesMax);
    }

    private static ApiServer serve(ClientLimits limits) {
        return serve(new ApiServer(limits));
    }

    private static ApiServer serve(ApiServer server) {
        server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
        return server;
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void garbageClosesItsOwnConnectionAndNoOther() throws Exception {
        server.close();
        server = serve(limits(3, 2, 2, Duration.ofSeconds(2), 8 << 20)); // some garbage looks like an incomplete frame
        RSocket neighbour = server.connect();
        Random random = new Random(11);
        byte[] noise = new byte[200];
        random.nextBytes(noise);
        noise[0] = noise[1] = 0; // a short frame, so that it is complete
        for (byte[] garbage : List.of(
                "GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(UTF_8), noise, new byte[] {0, 0, 1, 7}, new byte[64])) {
            try (RawClient client = new RawClient(server.listening.tcpAddress())) {
                client.send(garbage).readToTheEnd();
            }
        }
        assertThat(ask(neighbour, "znode.sync", "{}")).contains("zxid");
        await().until(() -> gauge("handshakes") == 0);
    }

    @Test
    void garbageAfterASetupClosesItsOwnConnectionAndNoOther() throws Exception {
        RSocket neighbour = server.connect();
        assertClosedWith(frame(), "an RSocket frame must have at least 6 bytes, not 0");
        assertClosedWith(frame(0, 0, 0, 1, 0x20, 0), "a frame of type REQUEST_N must have 10..4096 bytes, not 6");
        assertClosedWith(frame(0, 0, 0, 0, 0x0c, 0), "a frame of type KEEPALIVE must have 14..256 bytes, not 6");
        assertClosedWith(frame(0, 0, 0, 0, 0x2c, 0), "a frame of type ERROR must have 10..4096 bytes, not 6");
        assertClosedWith(frame(0, 0, 0, 0, 0x04, 0), "a client must not send SETUP after its SETUP");
        assertClosedWith(frame(0, 0, 0, 0, 0x34, 0), "a client must not send RESUME after its SETUP");
        assertClosedWith(frame(0, 0, 0, 1, 0xf0, 0), "unknown RSocket frame type 60");
        assertThat(ask(neighbour, "znode.sync", "{}")).contains("zxid");
        await().until(() -> gauge("connections") == 1);
    }

    /** Asserts that the last frame received is a connection-level ERROR with the given message. */
    private void assertClosedWith(byte[] frame, String sentence) throws Exception {
        try (RawClient client = new RawClient(server.listening.tcpAddress())) {
            assertThat(client.setup().send(frame).readToTheEnd()).endsWith(sentence);
        }
    }

    private static byte[] frame(int... bytes) {
        byte[] frame = new byte[3 + bytes.length];
        frame[2] = (byte) bytes.length;
        for (int i = 0; i < bytes.length; i++) {
            frame[3 + i] = (byte) bytes[i];
        }
        return frame;
    }

    /** Otherwise RSocket would log an ERROR for each such request. */
    @Test
    void requestWithAServerStreamIdClosesTheConnectionWithAReason() throws Exception {
        assertClosedWith(
                frame(0, 0, 0, 2, 0x10, 0), "a client's REQUEST_RESPONSE must have a positive odd stream id, not 2");
        assertClosedWith(
                frame(0, 0, 0, 0, 0x10, 0), "a client's REQUEST_RESPONSE must have a positive odd stream id, not 0");
        assertClosedWith(
                frame(0xff, 0xff, 0xff, 0xff, 0x18, 0, 0, 0, 0, 1),
                "a client's REQUEST_STREAM must have a positive odd stream id, not -1");
    }

    @Test
    void streamWithZeroDemandIsRejectedAndTheConnectionStaysOpen() throws Exception {
        try (RawClient client = new RawClient(server.listening.tcpAddress())) {
            client.setup().send(frame(0, 0, 0, 3, 0x18, 0, 0, 0, 0, 0)).watch(1);
            await().until(() ->
                    !server.mailbox.told(ReplicaInput.Subscribed.class).isEmpty());
            assertThat(client.keepAlive(300).readToTheEnd())
                    .containsPattern(
                            "(?s)MALFORMED.*the initial request n \\(the demand of a request-stream\\) must be positive, not 0");
        }
    }

    @Test
    void aRequestThatEndsInsideItsMetadataIsRefusedAndTheConnectionLives() throws Exception {
        try (RawClient client = new RawClient(server.listening.tcpAddress())) {
            client.setup()
                    .send(frame(0, 0, 0, 1, 0x11, 0, 0, 0, 99))
                    .send(frame(0, 0, 0, 3, 0x19, 0, 0, 0, 0, 1, 0))
                    .watch(1);
            await().until(() ->
                    !server.mailbox.told(ReplicaInput.Subscribed.class).isEmpty());
            assertThat(server.meters
                            .get("fluxkeeper.client.requests")
                            .tags("outcome", "MALFORMED")
                            .timer()
                            .count())
                    .isEqualTo(2);
            assertThat(client.keepAlive(300).readToTheEnd())
                    .containsPattern("(?s)MALFORMED.*the request is truncated: it ends inside its metadata"
                            + ".*MALFORMED.*the request is truncated: it ends inside its metadata");
        }
    }

    @Test
    void aKeepAliveWithMuchDataClosesItsConnection() throws Exception {
        try (RawClient client = new RawClient(server.listening.tcpAddress())) {
            assertThat(client.setup().keepAlive(300).readToTheEnd())
                    .contains("a frame of type KEEPALIVE must have 14..256 bytes, not 314");
        }
    }

    @Test
    void setupTimeoutClosesTcpAndWebSocketConnections() throws Exception {
        server.close();
        server = serve(limits(3, 2, 2, Duration.ofMillis(300), 8 << 20));
        try (RawClient silent = new RawClient(server.listening.tcpAddress());
                RawClient slow = new RawClient(server.listening.webSocketAddress())) {
            slow.send("GET / HTTP/1.1\r\n".getBytes(UTF_8));
            assertThat(silent.readToTheEnd()).isEmpty();
            slow.readToTheEnd();
        }
        assertThat(counter("closed.before.setup")).isEqualTo(2);
        await().until(() -> gauge("handshakes") == 0);
    }

    @Test
    void connectionOverTheHandshakeLimitIsClosedImmediately() throws Exception {
        server.close();
        server = serve(limits(0, 0, 2, NEVER, 8 << 20));
        try (RawClient first = new RawClient(server.listening.tcpAddress());
                RawClient second = new RawClient(server.listening.tcpAddress())) {
            await().until(() -> gauge("handshakes") == 2);
            try (RawClient third = new RawClient(server.listening.tcpAddress())) {
                assertThat(third.readToTheEnd()).isEmpty();
            }
            assertThat(counter("closed.before.setup")).isEqualTo(1);
        }
        await().until(() -> gauge("handshakes") == 0);
        assertThat(ask(server.connect(), "znode.sync", "{}")).contains("zxid");
    }

    @Test
    void setupOverThePerAddressLimitIsRejectedUntilASlotIsFree() {
        RSocket first = server.connect();
        RSocket second = server.connect();
        ask(first, "znode.sync", "{}");
        ask(second, "znode.sync", "{}");
        assertThatThrownBy(() -> ask(server.connect(), "znode.sync", "{}"))
                .hasMessage("the client's IP address has reached its limit of 2 connections to this peer;"
                        + " share connections, or raise limits.connectionsPerAddressMax");
        first.dispose();
        await().until(() -> gauge("connections") == 1);
        assertThat(ask(server.connect(), "znode.sync", "{}")).contains("zxid");
    }

    @Test
    void setupOverTheConnectionLimitIsRejectedUntilASlotIsFree() {
        server.close();
        server = serve(limits(2, 0, 5, NEVER, 8 << 20));
        RSocket first = server.connect();
        ask(first, "znode.sync", "{}");
        ask(server.connect(), "znode.sync", "{}");
        assertThatThrownBy(() -> ask(server.connect(), "znode.sync", "{}"))
                .hasMessage("this peer has reached its limit of 2 connections; try another peer, or raise"
                        + " limits.connectionsMax");
        first.dispose();
        await().until(() -> gauge("connections") == 1);
        assertThat(ask(server.connect(), "znode.sync", "{}")).contains("zxid");
    }

    @Test
    void inFlightRequestLimitAlsoCountsCancelledRequests() {
        server.mailbox.script((input, out) -> {});
        RSocket client = server.connect();
        List<Disposable> given = Collections.nCopies(5, 0).stream()
                .map(i -> client.requestResponse(request("znode.sync", "{}")).subscribe(reply -> {}, error -> {}))
                .toList();
        await().until(() -> server.mailbox.told(ReplicaInput.Requested.class).size() == 5);
        given.forEach(Disposable::dispose);
        ServerReply.Refused refused = refusal(client.requestResponse(request("znode.sync", "{}")));
        assertThat(refused.code()).isEqualTo(ErrorCode.TOO_BUSY);
        assertThat(refused.message())
                .isEqualTo(
                        "this connection has reached its limit of 5 unanswered requests; wait for responses before sending more (requestsMax)");
        server.mailbox.drain(out -> server.mailbox
                .told(ReplicaInput.Requested.class)
                .forEach(asked -> out.reply(asked.handle(), new ServerReply.Synced(ZXID))));
        server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
        // The next request may reach the event loop before the replies do.
        await().ignoreExceptionsInstanceOf(CustomRSocketException.class)
                .untilAsserted(() -> assertThat(ask(client, "znode.sync", "{}")).contains("zxid"));
    }

    @Test
    void watchOverTheMemoryBudgetIsRejectedUntilAnotherEnds() {
        RSocket client = server.connect();
        Disposable first =
                client.requestStream(request("watch", "{\"path\":\"/a\"}")).subscribe(i -> {}, e -> {});
        client.requestStream(request("watch", "{\"path\":\"/b\"}")).subscribe(i -> {}, e -> {});
        ServerReply.Refused refused = refusal(
                client.requestStream(request("watch", "{\"path\":\"/c\"}")).next());
        assertThat(refused.code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(refused.message()).contains("No memory for another watch", "3500 bytes (limits.watchBytesMax)");
        first.dispose();
        await().until(() -> gauge("subscriptions") == 1);
        client.requestStream(request("watch", "{\"path\":\"/d\"}")).subscribe(i -> {}, e -> {});
        await().until(() -> gauge("subscriptions") == 2);
    }

    @Test
    void nonReadingClientIsMarkedCongestedUntilItReads() throws Exception {
        server.close();
        server = serve(limits(3, 2, 2, NEVER, 64 << 20));
        int items = 2_500; // more than the kernel's socket buffers hold
        try (RawClient client = new RawClient(server.listening.tcpAddress())) {
            client.setup().watch(Integer.MAX_VALUE);
            await().until(() -> server.mailbox.told(ReplicaInput.Demanded.class).size() == 1);
            emit(items);
            await().until(() -> !congestion().isEmpty());
            assertThat(congestion()).containsExactly(true);
            // The emitting thread reports the congestion, so the event loop may not have seen the items yet.
            client.read(1);
            client.request(3, "znode.sync");
            await().until(() -> server.meters
                            .find("fluxkeeper.client.requests")
                            .tags("outcome", "TOO_BUSY")
                            .timer()
                    != null);
            client.read(items * WIRE_BYTES - 32_000); // the rest fits in the socket buffers
            await().until(() -> congestion().size() == 2);
            assertThat(congestion()).containsExactly(true, false);
            assertThat(client.keepAlive(300).readToTheEnd())
                    .contains(
                            "TOO_BUSY",
                            "this connection has too many unread responses; read them before sending more requests (unsentBytesHigh)");
            assertThat(counter("closed.unsent")).isZero();
        }
    }

    /**
     * By default the kernel buffers megabytes for a client that does not read, before back-pressure pauses its streams.
     */
    @Test
    void socketSendBufferStaysSmallForANonReadingClient() throws Exception {
        RSocket neighbour = server.connect();
        try (RawClient client = new RawClient(server.listening.tcpAddress())) {
            client.setup().watch(Integer.MAX_VALUE);
            await().until(() -> server.mailbox.told(ReplicaInput.Demanded.class).size() == 1);
            int bytes = 0;
            for (; congestion().isEmpty(); bytes += ITEM_BYTES) {
                emit(1);
                ask(neighbour, "znode.sync", "{}"); // runs after it on the single event loop
            }
            assertThat(bytes).isLessThan(4 * ClientListener.SEND_BUFFER_BYTES + (128 << 10));
        }
    }

    @Test
    void clientWithTooManyUnreadBytesIsClosedAndItsMemoryFreed() throws Exception {
        try (RawClient client = new RawClient(server.listening.tcpAddress())) {
            client.setup().watch(Integer.MAX_VALUE);
            await().until(() -> server.mailbox.told(ReplicaInput.Demanded.class).size() == 1);
            for (int i = 0; i < 20; i++) {
                emit(200);
            }
            await().until(() ->
                    !server.mailbox.told(ReplicaInput.ConnectionClosed.class).isEmpty());
        }
        assertThat(counter("closed.unsent")).isEqualTo(1); // no error frame: it would queue behind unread data
        await().until(() -> gauge("connections") == 0 && gauge("subscriptions") == 0);
    }

    /** The size of an item's data in base64. The enclosing JSON adds a little more. */
    private static final int ITEM_BYTES = 4_000;

    private static final WatchItem ITEM = new WatchItem.Changed(
            ZXID, 0, true, EventType.CREATED, ZnodePath.of("/a"), null, new byte[3 * ITEM_BYTES / 4]);

    /** The size of an item's frame, including length, stream id, type and flags. */
    private static final long WIRE_BYTES =
            3L + 4 + 2 + ApiCodec.of(ApiCodec.Format.JSON).write(ITEM).length;

    private void emit(int items) {
        long number = server.mailbox.told(ReplicaInput.Subscribed.class).get(0).subscription();
        server.mailbox.drain(out -> out.emit(number, Collections.nCopies(items, ITEM)));
    }

    private List<Boolean> congestion() {
        return server.mailbox.told(ReplicaInput.ConnectionCongested.class).stream()
                .map(ReplicaInput.ConnectionCongested::congested)
                .toList();
    }

    @Test
    void largeFramesOfManyClientsWaitForMemory() {
        server.close();
        server = serve(new ApiServer(limits(0, 0, 100, NEVER, 8 << 20), TWO_LOOPS));
        List<RSocket> clients =
                Collections.nCopies(40, 0).stream().map(i -> server.connect()).toList();
        String large = "a".repeat(500_000);

        List<Throwable> answers = Flux.fromIterable(clients)
                .flatMap(client -> client.requestResponse(request("znode.exists", large))
                        .cast(Throwable.class)
                        .onErrorResume(Mono::just))
                .collectList()
                .block(SOON);

        assertThat(answers).hasSize(40).allMatch(answer -> answer.getMessage().contains("TOO_LARGE"));
        assertThat(counter("closed.unfinished")).isZero();
    }

    /** Each client could otherwise make the server buffer 16 MiB. */
    @Test
    void incompleteLargeFramesAreBoundedAndOtherClientsAreServed() throws Exception {
        server.close();
        server = serve(new ApiServer(limits(0, 0, 100, NEVER, 8 << 20), TWO_LOOPS));
        LeakCollector.requireNoLeak();
        RSocket neighbour = server.connect();
        String large = "{\"path\":\"/" + "a".repeat(3_000) + "\"}";
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 200; i++) {
                RawClient client = new RawClient(server.listening.tcpAddress()).setup();
                clients.add(client);
                client.send(Arrays.copyOf(new byte[] {(byte) 0xff, 0, 0}, 100_000));
                assertThat(ask(neighbour, "znode.exists", large)).contains("zxid");
                assertThat(gauge("unfinished.bytes")).isLessThan(UNFINISHED_BYTES_MAX + JUST_READ_BYTES_MAX);
            }
            assertThat(clients.get(0).readToTheEnd()).endsWith("frame is the oldest of the slow ones");
            // A frame that has to wait behind the stalled ones.
            assertThatThrownBy(() -> ask(neighbour, "znode.exists", "a".repeat(200_000)))
                    .hasMessageContaining("a request must have at most");
            assertThat(counter("closed.unfinished")).isPositive();
            await().until(() -> gauge("connections") == 1 + clients.size() - counter("closed.unfinished"));
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
        await().until(() -> gauge("unfinished.bytes") == 0);
        assertThat(ask(neighbour, "znode.exists", large)).contains("zxid");
        LeakCollector.requireNoLeak();
    }

    @Test
    void onlyIncompleteWebSocketMessagesCountAgainstTheLimit() throws Exception {
        try (RawClient client = new RawClient(server.listening.webSocketAddress()).upgrade()) {
            client.webSocketFrame(0x82, 1 << 20, new byte[200_000]);
            await().until(() -> gauge("unfinished.bytes") >= 200_000);
            client.send(new byte[(1 << 20) - 200_000]); // not a SETUP frame, so RSocket closes the connection
            await().until(() -> gauge("unfinished.bytes") == 0);
            client.readToTheEnd();
        }
        try (RawClient client = new RawClient(server.listening.webSocketAddress()).upgrade()) {
            client.webSocketFrame(0x82, 16_000_000, new byte[UNFINISHED_BYTES_MAX + 1]);
            assertThat(client.readToTheEnd()).contains("this connection's frame is the oldest");
        }
        assertThat(counter("closed.unfinished")).isEqualTo(1);
    }

    @Test
    void aFrameThatIsTooLargeAndNoRequestClosesItsConnection() throws Exception {
        try (RawClient client = new RawClient(server.listening.tcpAddress())) {
            byte[] cancel = new byte[5_000];
            cancel[4] = 0x24;
            assertThat(client.setup().frame(Unpooled.wrappedBuffer(cancel)).readToTheEnd())
                    .contains("a frame of type CANCEL must have 6..4096 bytes, not 5000");
        }
    }

    private double gauge(String name) {
        return server.meters.get("fluxkeeper.client." + name).gauge().value();
    }

    private double counter(String name) {
        return server.meters.get("fluxkeeper.client." + name).counter().count();
    }

    @Test
    void aWebSocketPingIsAnswered() throws Exception {
        try (RawClient raw = new RawClient(server.listening.webSocketAddress())) {
            raw.upgrade().webSocketFrame(0x89, 6, "ping\r\n".getBytes(UTF_8));

            assertThat(raw.readLine()).isEqualTo("\u008a\u0006ping");
        }
    }
}
