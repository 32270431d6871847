package io.fluxkeeper.server.peer;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.peer.TestPeer.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.loopback.LoopbackAliases;
import io.fluxkeeper.core.loopback.SilentAddress;
import io.fluxkeeper.link.HostsFile;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.netty.resources.LoopResources;

/** Tests how a peer resolves another peer's host name, and when it considers that peer dead. */
class PeerHeartbeatTest {
    private static final Duration INTERVAL = Duration.ofMillis(50);
    private static LoopResources loops;

    private final Map<Integer, InetSocketAddress> addresses = TestPeer.addresses();
    private final TestPeer.Options options = new TestPeer.Options();
    private final TestPeer one = new TestPeer(1, loops, new TestPeer.Options());
    private TestPeer two;

    @BeforeAll
    static void openLoops() {
        loops = LoopResources.create("test-life", 2, true);
    }

    @AfterAll
    static void closeLoops() {
        LeakCollector.requireNoLeak();
        loops.disposeLater(Duration.ZERO, Duration.ofSeconds(5)).block(SOON);
    }

    @AfterEach
    void closePeers() {
        if (two != null) {
            two.close();
        }
        one.close();
    }

    private void startTwo() {
        two = new TestPeer(2, loops, options).start(addresses);
    }

    @Test
    void linksSurviveWallClockJumps() throws InterruptedException {
        try (SteppedClock clock = new SteppedClock()) {
            PeerLinksConfig.Timing usual = TestPeer.TIMING;
            options.timing = new PeerLinksConfig.Timing(
                    usual.connectTimeout(),
                    usual.retryMin(),
                    usual.retryMax(),
                    usual.refusedRetryMax(),
                    INTERVAL,
                    usual.keepAliveMaxLifetime(),
                    usual.stateTransferMax());
            one.start(addresses);
            startTwo();
            await().until(() -> two.mailbox.upLink(1) != 0);
            clock.step(Duration.ofHours(1));
            Thread.sleep(INTERVAL.multipliedBy(6).toMillis()); // long enough for a liveness check on each side
            clock.step(Duration.ofHours(-2));
            Thread.sleep(INTERVAL.multipliedBy(6).toMillis());
            assertThat(two.mailbox.links(1)).isEqualTo("+1");
        }
    }

    @Test
    void peerIsReachedAlthoughOneOfItsTwoAddressesIsUnresponsive(@TempDir Path directory) throws Exception {
        one.start(addresses);
        int port = addresses.get(1).getPort();
        try (SilentAddress silent = new SilentAddress(LoopbackAliases.assume("127.0.0.2"), port)) {
            known(directory, "127.0.0.2 peer-1\n127.0.0.1 peer-1\n", port);
            startTwo();
            await().until(() -> two.mailbox.upLink(1) != 0);
        }
    }

    @Test
    void aPeerThatHasMovedIsFoundByTheHostsFile(@TempDir Path directory) throws Exception {
        one.start(addresses);
        int port = addresses.get(1).getPort();
        known(directory, "::1 peer-1\n", port);
        startTwo();
        await().until(() -> two.dials(1) > 2);
        assertThat(two.mailbox.upLink(1)).isZero();
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 peer-1\n");
        await().until(() -> two.mailbox.upLink(1) != 0);
    }

    private void known(Path directory, String hosts, int port) throws Exception {
        Path file = Files.writeString(directory.resolve("hosts"), hosts);
        options.hosts = HostsFile.at(file.toFile());
        addresses.put(1, InetSocketAddress.createUnresolved("peer-1", port));
    }
}
