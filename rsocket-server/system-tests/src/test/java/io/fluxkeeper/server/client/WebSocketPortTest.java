package io.fluxkeeper.server.client;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.peer.LeakCollector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Tests the WebSocket port with input other than complete client messages. */
class WebSocketPortTest {
    private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final ApiServer server = new ApiServer();

    @BeforeEach
    void listen() {
        server.mailbox.answer(requested -> new ServerReply.Synced(Zxid.of(3, 9)));
        log.start();
        root.addAppender(log);
    }

    @AfterEach
    void stop() {
        root.detachAppender(log);
        server.close();
    }

    @Test
    void plainHttpIsToldWhatThisPortSpeaksAndNothingIsLogged() throws Exception {
        URI port = URI.create(
                "http://127.0.0.1:" + server.listening.webSocketAddress().getPort() + "/health");
        for (HttpRequest.Builder asked : new HttpRequest.Builder[] {
            HttpRequest.newBuilder(port).GET(),
            HttpRequest.newBuilder(port).POST(HttpRequest.BodyPublishers.ofString("hello"))
        }) {
            HttpResponse<String> answer = HttpClient.newHttpClient()
                    .send(
                            asked.version(HttpClient.Version.HTTP_1_1)
                                    .timeout(SOON)
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).isEqualTo(426);
            assertThat(answer.headers().firstValue("upgrade")).contains("websocket");
            assertThat(answer.body())
                    .isEqualTo("This is a Fluxkeeper client port. It accepts only RSocket over WebSocket.\n");
        }
        await().until(() -> handshakes() == 0); // closed before the deadline
        assertThat(log.list).isEmpty();
    }

    @Test
    void incompleteOrWrongVersionUpgradeGetsUpgradeRequired() throws Exception {
        String upgrade = "GET / HTTP/1.1\r\nHost: here\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n";
        String key = "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n";
        for (String request : new String[] {upgrade, upgrade + key, upgrade + key + "Sec-WebSocket-Version: 8\r\n"}) {
            try (RawClient client = new RawClient(server.listening.webSocketAddress())) {
                assertThat(client.send((request + "\r\n").getBytes(UTF_8)).readToTheEnd())
                        .startsWith("HTTP/1.1 426 Upgrade Required\r\n")
                        .contains("sec-websocket-version: 13\r\n");
            }
        }
        assertThat(log.list).isEmpty();
    }

    /** The second case is DNS rebinding: the page's host name resolves to this machine. */
    @ParameterizedTest
    @CsvSource({"http://elsewhere.example, 127.0.0.1", "http://rebound.example, rebound.example", "null, 127.0.0.1"})
    void unlistedOriginIsRejectedWithConfigurationAdvice(String origin, String host) throws Exception {
        try (RawClient client = new RawClient(server.listening.webSocketAddress())) {
            assertThat(client.send(upgrade(host, "Origin: " + origin + "\r\n")).readToTheEnd())
                    .startsWith("HTTP/1.1 403 Forbidden\r\n")
                    .endsWith("Web pages from " + origin
                            + " may not use this service: start the peer with --websocket-origins=" + origin
                            + " (or the key webSocketOrigins) to allow this origin.\n");
        }
        assertThat(log.list).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "http://localhost:3000, http://localhost:3000, true",
        "http://localhost:3000, http://localhost:3001, false",
        "http://localhost:*, http://localhost:3001, true",
        "http://localhost:*, http://localhost, true",
        "http://localhost:*, http://localhost.example:3000, false",
        "https://app.example, http://app.example, false",
        "*, http://anywhere.example, true",
    })
    void configuredOriginIsAccepted(String allowed, String origin, boolean comesIn) throws Exception {
        ClientListener.Listening second = server.listenAlso(new AllowedOrigins(Set.of(allowed)));
        try (RawClient client = new RawClient(second.webSocketAddress())) {
            client.send(upgrade("here", "Origin: " + origin + "\r\n"));
            assertThat(client.readLine())
                    .isEqualTo(comesIn ? "HTTP/1.1 101 Switching Protocols" : "HTTP/1.1 403 Forbidden");
        } finally {
            second.stopAccepting().block(SOON);
        }
    }

    private static byte[] upgrade(String host, String header) {
        return ("GET / HTTP/1.1\r\nHost: " + host + "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n" + header
                        + "User-Agent: Mozilla/5.0 (X11; Linux x86_64)\r\n"
                        + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\n\r\n")
                .getBytes(UTF_8);
    }

    @Test
    void fragmentedMessageIsReassembledAndServed() throws Exception {
        LeakCollector.requireNoLeak();
        try (RawClient client = new RawClient(server.listening.webSocketAddress()).upgrade()) {
            client.setup().request(1, "znode.sync");
            await().until(() -> server.meters
                            .find("fluxkeeper.client.requests")
                            .tag("outcome", "OK")
                            .timer()
                    != null);
            assertThat(client.keepAlive(300).readToTheEnd())
                    .contains("zxid", "a frame of type KEEPALIVE must have 14..256 bytes, not 314");
        }
        LeakCollector.requireNoLeak();
    }

    @Test
    void fragmentedMessageIsLimitedToTheMaximumFrameSize() throws Exception {
        LeakCollector.requireNoLeak();
        try (RawClient client = new RawClient(server.listening.webSocketAddress()).upgrade()) {
            client.webSocketFrame(0x02, 9 << 20, new byte[9 << 20]).webSocketFrame(0x00, 9 << 20, new byte[9 << 20]);
            assertThat(client.readToTheEnd()).contains("a WebSocket message must have at most 16777215 bytes");
        }
        assertThat(server.meters
                        .get("fluxkeeper.client.unfinished.bytes")
                        .gauge()
                        .value())
                .isZero();
        LeakCollector.requireNoLeak();
    }

    private double handshakes() {
        return server.meters.get("fluxkeeper.client.handshakes").gauge().value();
    }
}
