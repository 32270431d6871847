package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No client of the admin port can lock out probes or make the peer hold unbounded memory. */
@Tag("slow")
class AdminPortLimitsTest {
    /** Runs out if the connection is still open. */
    private static final Duration BRIEF_READ = Duration.ofMillis(1);

    /** Shorter than the minute after which the port closes any idle connection. */
    private static final Duration PROMISED_CLOSE = Duration.ofSeconds(50);

    private static final String PROBE = "GET /livez HTTP/1.1\r\nHost: peer\r\n\r\n";

    @TempDir
    private Path data;

    private final List<Socket> sockets = new ArrayList<>();
    private SinglePeerEnsemble peer;
    private String authorization;

    @BeforeEach
    void start() throws IOException {
        peer = new SinglePeerEnsemble(data, server -> server.set(ConfigKey.ADMIN, "127.0.0.1:0"));
        authorization = "Host: peer\r\nAuthorization: Bearer "
                + Files.readString(data.resolve("operator.token")).strip() + "\r\n";
    }

    @AfterEach
    void stop() throws Exception {
        for (Socket socket : sockets) {
            socket.close();
        }
        peer.close();
    }

    private Socket send(String request) throws IOException {
        HostPort address = peer.server().adminAddress().orElseThrow();
        Socket socket = new Socket(address.host(), address.port());
        sockets.add(socket);
        socket.setSoTimeout((int) SOON.toMillis());
        socket.getOutputStream().write(request.getBytes(US_ASCII));
        return socket;
    }

    private static String readUntil(Socket socket, String end) throws IOException {
        InputStream in = socket.getInputStream();
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end) < 0) {
            int next = in.read();
            assertThat(next).as("the byte after \"%s\"", text).isNotNegative();
            text.append((char) next);
        }
        return text.toString();
    }

    private static boolean isClosed(Socket socket) throws IOException {
        socket.setSoTimeout((int) BRIEF_READ.toMillis());
        try {
            socket.getInputStream().readAllBytes();
            return true;
        } catch (SocketTimeoutException open) {
            return false;
        } catch (SocketException reset) {
            return true;
        }
    }

    private void assertProbeIsAnswered() throws IOException {
        assertThat(readUntil(send(PROBE), "}\n")).startsWith("HTTP/1.1 200");
    }

    @Test
    void requestsOnOneConnectionAreNotCountedAsConnections() throws Exception {
        Socket scraper = send("");
        for (int i = 0; i < 250; i++) {
            String page = i % 2 == 0 ? PROBE : "GET /settings HTTP/1.1\r\n" + authorization + "\r\n";
            scraper.getOutputStream().write(page.getBytes(US_ASCII));
            assertThat(readUntil(scraper, "}\n")).startsWith("HTTP/1.1 200");
        }

        assertProbeIsAnswered();
    }

    @Test
    void idleSlowAndStreamingConnectionsLockOutNoProbe() throws Exception {
        String changes = "GET /changes HTTP/1.1\r\n" + authorization + "\r\n";
        Socket stream = send(changes);
        readUntil(stream, "BEGIN");
        for (int i = 1; i < 64; i++) {
            readUntil(send(changes), "BEGIN");
        }
        assertThat(readUntil(send(changes), "}\n"))
                .startsWith("HTTP/1.1 503")
                .contains("64 operator requests and streams");
        Socket idle = send("");
        for (int i = 0; i < 75; i++) {
            send("GET /livez HTTP/1.1\r\nHost: pe");
            readUntil(send(PROBE), "}\n");
        }

        assertProbeIsAnswered();
        await().atMost(PROMISED_CLOSE).until(() -> isClosed(idle));
        peer.client().raw().create("/news", null).block(SOON);
        readUntil(stream, "/news");
    }

    @Test
    void pipelinedRequestsAreBounded() throws Exception {
        Socket few = send(PROBE.repeat(10));
        for (int i = 0; i < 10; i++) {
            assertThat(readUntil(few, "}\n")).startsWith("HTTP/1.1 200");
        }

        Socket many = send("GET /changes HTTP/1.1\r\n" + authorization + "\r\n"
                + ("GET /livez HTTP/1.1\r\n" + "a: b\r\n".repeat(100) + "\r\n").repeat(10));

        await().atMost(PROMISED_CLOSE).until(() -> isClosed(many));
    }

    @Test
    void unfinishedBodiesAreBoundedInTotal() throws Exception {
        String head = "PUT /znode?path=/ HTTP/1.1\r\n" + authorization + "Content-Length: 1000001\r\n\r\n";
        for (int i = 0; i < 12; i++) {
            send(head + "x".repeat(1_000_000));
        }

        await().atMost(PROMISED_CLOSE).until(() -> {
            int open = 0;
            for (Socket socket : sockets) {
                open += isClosed(socket) ? 0 : 1;
            }
            return open <= 8;
        });
        assertProbeIsAnswered();
    }
}
