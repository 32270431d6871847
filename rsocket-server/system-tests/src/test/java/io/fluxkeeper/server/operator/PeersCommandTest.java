package io.fluxkeeper.server.operator;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.operator.CommandLines.Run;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that the command identifies a slow peer. */
@Tag("slow")
class PeersCommandTest {
    /** Above both the latency of a busy machine and the minimum latency that can count as slow. */
    private static final long DELAY_MILLIS = 700;

    @RegisterExtension
    static final FluxkeeperExtension FLUXKEEPER = FluxkeeperExtension.peers(3);

    @Test
    void peerBehindASlowLinkIsFlagged() throws Exception {
        List<HostPort> addresses = FLUXKEEPER.ensemble().addresses();
        try (ServerSocket slow = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            forward(slow, addresses.get(2));
            String through = "127.0.0.1:" + slow.getLocalPort();

            Run run =
                    new CommandLines(addresses.get(0) + "," + addresses.get(1) + "," + through).run("--json", "peers");

            assertThat(run.code()).as(run.err()).isZero();
            List<JsonNode> peers = new ArrayList<>();
            for (String line : run.lines()) {
                peers.add(new ObjectMapper().readTree(line));
            }
            assertThat(peers).extracting(peer -> peer.get("peer").asInt()).containsExactly(1, 2, 3);
            assertThat(peers).allSatisfy(peer -> {
                assertThat(peer.get("replyMicros").asLong()).isPositive();
                assertThat(peer.get("quorumMicros").asLong()).isPositive();
                assertThat(peer.get("diskMicros").asLong()).isPositive();
                assertThat(peer.get("lag").asLong()).isNotNegative();
            });
            assertThat(peers.get(2).get("replyMicros").asLong()).isGreaterThanOrEqualTo(DELAY_MILLIS * 1_000);
            assertThat(peers.get(2).get("slow").toString()).contains("\"round trip");
        }
    }

    @Test
    void unreachablePeerIsReported() {
        HostPort address = FLUXKEEPER.ensemble().addresses().get(0);
        Run run = new CommandLines(address + ",127.0.0.1:1").run("peers");
        assertThat(run.code()).isZero();
        assertThat(run.lines().get(0)).matches("ADDRESS +PEER +ROLE +REPLY +QUORUM +DISK +LAG +NOTE");
        assertThat(run.lines().get(1)).matches(address + " +1 +(LEADING|FOLLOWING) +([0-9.]+ms +){3}[0-9]+.*");
        assertThat(run.lines().get(2)).matches("127.0.0.1:1 +(- +){6}.*connection refused");
    }

    /** Forwards connections, and delays everything that the peer sends. */
    private static void forward(ServerSocket from, HostPort to) {
        inBackground(() -> {
            while (true) {
                Socket client = from.accept();
                Socket peer = new Socket(to.host(), to.port());
                inBackground(() -> copy(client, peer, 0));
                inBackground(() -> copy(peer, client, DELAY_MILLIS));
            }
        });
    }

    private static void copy(Socket from, Socket to, long delayMillis) throws Exception {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] buffer = new byte[1 << 16];
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                Thread.sleep(delayMillis);
                out.write(buffer, 0, read);
            }
        }
    }

    private interface Work {
        void run() throws Exception;
    }

    private static void inBackground(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException over) {
                // The other end has closed the connection.
            } catch (Exception unexpected) {
                throw new IllegalStateException(unexpected);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
