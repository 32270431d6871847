package io.fluxkeeper.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads that ZooKeeper carries at {@code -Xmx256m}, against a peer with that heap. */
@Tag("slow")
class ManyClientsTest {
    private static final int SESSION_MILLIS = 40_000;

    private static List<Integer> ports;
    private static ChildProcess peer;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        ports = TestPorts.take(3);
        peer = Launcher.java("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dfluxkeeper.skipWarmup=true")
                .main(Main.class, "--id", 1, "--data", directory.resolve("data"), "--zookeeper-port", ports.get(0))
                .arguments("--client", "127.0.0.1:" + ports.get(1), "--admin", "127.0.0.1:" + ports.get(2))
                .outputTo(directory.resolve("peer.log"))
                .start();
        await().ignoreExceptions().untilAsserted(() -> connect().close());
    }

    @AfterAll
    static void stop() {
        peer.close();
        TestPorts.giveBack(ports);
    }

    private static RawZooKeeper connect() throws IOException {
        RawZooKeeper client = new RawZooKeeper("127.0.0.1:" + ports.get(0));
        client.connect(SESSION_MILLIS);
        return client;
    }

    @Test
    void largeWritesOfManyClientsAtOnceAllSucceed() throws Exception {
        int clients = 200;
        String value = "v".repeat(500_000);
        CyclicBarrier together = new CyclicBarrier(clients);
        List<Callable<Integer>> writes = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            RawZooKeeper client = connect();
            writes.add(() -> {
                try (client) {
                    together.await();
                    client.setData(1, "/", value);
                    return client.take().error();
                }
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            for (Future<Integer> error : threads.invokeAll(writes)) {
                assertThat(error.get()).isZero();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void watchesBeyondTheBudgetAreRefusedAndLoggedWithTheLimit() throws IOException {
        int held = 0;
        try (RawZooKeeper client = connect()) {
            client.socket.setTcpNoDelay(true);
            for (int error = 0; error == 0; ) {
                for (int i = 0; i < 500; i++) {
                    client.watchExistence(1, "/service-instance-registration" + (1_000_000_000 + held + i));
                }
                for (int i = 0; i < 500; i++) {
                    boolean watching = client.take().error() == -101; // NoNode
                    held += watching ? 1 : 0;
                    error += watching ? 0 : 1;
                }
            }
        }
        assertThat(held).isGreaterThan(120_000);
        await().untilAsserted(() -> assertThat(peer.output()).containsOnlyOnce("limits.watchBytesMax"));
    }
}
