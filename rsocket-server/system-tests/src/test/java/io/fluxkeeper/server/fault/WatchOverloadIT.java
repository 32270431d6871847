package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.server.TestPorts;
import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches and their events at a real peer with a heap of 256 MiB. */
@Tag("slow")
class WatchOverloadIT {
    private static final byte[] LARGE = new byte[1_000_000];
    private static final int WATCHERS = 400;

    private final List<AutoCloseable> clients = new ArrayList<>();
    private final AtomicInteger disconnections = new AtomicInteger();
    private final AtomicInteger received = new AtomicInteger();
    private List<Integer> ports;
    private ServerProcess peer;

    @BeforeEach
    void start(@TempDir Path directory) {
        ports = TestPorts.take(4);
        peer = new ServerProcess(
                1,
                "1=127.0.0.1:" + ports.get(3) + ":" + ports.get(0),
                "127.0.0.1:" + ports.get(0),
                directory,
                List.of("--websocket-port", "" + ports.get(1), "--zookeeper-port", "" + ports.get(2)));
        peer.start();
        await().until(() -> peer.status().filter(status -> status.serving()).isPresent());
    }

    @AfterEach
    void stop() throws Exception {
        boolean survived = peer.isAlive();
        for (AutoCloseable client : clients) {
            client.close();
        }
        peer.kill();
        TestPorts.giveBack(ports);
        assertThat(peer.output()).doesNotContain("OutOf", "ERROR");
        assertThat(survived).isTrue();
    }

    private FluxkeeperClient client() {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .singleSession()
                .addresses(peer.clientAddress)
                .sessionTimeout(Duration.ofSeconds(30))
                .connect()
                .block(SOON);
        clients.add(() -> client.close().onErrorComplete().block(SOON));
        return client;
    }

    private ZooKeeper zooKeeper() throws Exception {
        ZooKeeper client = new ZooKeeper("127.0.0.1:" + ports.get(2), 30_000, event -> {
            if (event.getState() == Watcher.Event.KeeperState.Disconnected) {
                disconnections.incrementAndGet();
            }
        });
        clients.add(client);
        return client;
    }

    private NonReadingWatcher nonReader(boolean webSocket) throws Exception {
        NonReadingWatcher watcher = new NonReadingWatcher(ports.get(webSocket ? 1 : 0), webSocket);
        clients.add(watcher);
        return watcher;
    }

    private void awaitWatches(FluxkeeperClient client, int count) {
        await().until(() -> client.admin().status().block(SOON).watches() == count);
    }

    @Test
    void zooKeeperWatchesShareTheBudgetWithNativeOnesAndLeaveRoomForOthers() throws Exception {
        ZooKeeper greedy = zooKeeper();
        String name = "x".repeat(4_000);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 10_000; i++) { // 40 MB, and the budget is 32 MiB
                        greedy.exists("/" + i + name, true);
                    }
                })
                .isInstanceOf(KeeperException.BadArgumentsException.class);
        assertThatThrownBy(() -> greedy.addWatch("/" + name, AddWatchMode.PERSISTENT_RECURSIVE))
                .isInstanceOf(KeeperException.BadArgumentsException.class);

        FluxkeeperClient bystander = client();
        AtomicInteger events = new AtomicInteger();
        AtomicInteger refusals = new AtomicInteger();
        bystander.watch(WatchSpec.znode("/a")).subscribe(event -> events.incrementAndGet());
        for (int i = 0; i < 100; i++) {
            bystander.watch(WatchSpec.znode("/b" + i)).subscribe(event -> {}, refused -> refusals.incrementAndGet());
        }
        zooKeeper().exists("/a", event -> events.incrementAndGet());
        await().until(() -> refusals.get() > 0);
        bystander.raw().create("/a", null).block(SOON);
        await().until(() -> events.get() == 2);
        assertThat(disconnections).hasValue(0);
    }

    @Test
    void watchersThatDoNotReadStopNeitherTheWriterNorAReader() throws Exception {
        FluxkeeperClient writer = client();
        writer.raw().create("/large", null).block(SOON);
        AtomicInteger events = new AtomicInteger();
        client().watch(WatchSpec.znode("/large").includingData()).subscribe(event -> events.incrementAndGet());
        awaitWatches(writer, 1);
        writer.raw().set("/large", LARGE).block(SOON);
        await().until(() -> events.get() == 1);

        NonReadingWatcher withManyStreams = nonReader(false);
        for (int i = 0; i < WATCHERS; i++) {
            withManyStreams.open("watch", "/large");
            nonReader(i % 4 == 0).open("watch", "/large");
        }
        awaitWatches(writer, 1 + 2 * WATCHERS);
        for (int i = 0; i < 3; i++) {
            writer.raw().set("/large", LARGE).block(SOON);
        }
        for (int i = 0; i < WATCHERS; i++) {
            nonReader(false).open("observe", "/large");
        }
        writer.raw().set("/large", LARGE).block(SOON);
        await().until(() -> events.get() == 5);
    }

    @Test
    void aClientWithManyWatchesOfALargeValueGetsThemAllOnOneConnection() {
        FluxkeeperClient client = client();
        client.raw().create("/large", null).block(SOON);
        for (int i = 0; i < 1_000; i++) { // the next ones share the pipeline
            client.watch(WatchSpec.znode(i < WATCHERS / 4 ? "/large" : "/other").includingData())
                    .subscribe(event -> received.incrementAndGet());
        }
        for (int i = 0; i < WATCHERS / 4; i++) {
            client.watch(WatchSpec.znode("/large").includingData()).subscribe(event -> received.incrementAndGet());
        }
        awaitWatches(client, 1_000 + WATCHERS / 4);
        client.sessionStates().skip(1).subscribe(state -> disconnections.incrementAndGet());
        client.raw().set("/large", LARGE).block(SOON);
        await().until(() -> received.get() == WATCHERS / 2);
        assertThat(disconnections).hasValue(0);
    }

    @Test
    void zooKeeperClientsThatReadGetEveryEventOfABurstBeforeTheirNextResponse() throws Exception {
        int ephemerals = 10_000;
        ZooKeeper owner = zooKeeper();
        String prefix = "/" + "e".repeat(500);
        for (int from = 0; from < ephemerals; from += 1_000) {
            List<Op> creates = new ArrayList<>();
            for (int i = from; i < from + 1_000; i++) {
                creates.add(Op.create(prefix + i, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
            }
            owner.multi(creates);
        }
        List<ZooKeeper> watchers = new ArrayList<>();
        List<AtomicInteger> deletions = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            AtomicInteger count = new AtomicInteger();
            ZooKeeper watcher = zooKeeper();
            watcher.addWatch(
                    "/",
                    event -> count.addAndGet(event.getType() == Watcher.Event.EventType.NodeDeleted ? 1 : 0),
                    AddWatchMode.PERSISTENT_RECURSIVE);
            watchers.add(watcher);
            deletions.add(count);
        }
        owner.close();
        List<CompletableFuture<Integer>> beforeResponse = new ArrayList<>();
        for (int i = 0; i < watchers.size(); i++) {
            AtomicInteger count = deletions.get(i);
            CompletableFuture<Integer> seen = new CompletableFuture<>();
            watchers.get(i).exists("/", false, (code, path, context, stat) -> seen.complete(count.get()), null);
            beforeResponse.add(seen);
        }
        assertThat(beforeResponse)
                .allSatisfy(seen -> assertThat(seen).succeedsWithin(SOON).isEqualTo(ephemerals));
        assertThat(disconnections).hasValue(0);
    }

    @Test
    void aZooKeeperClientThatDoesNotReadIsClosedAndOneThatReadsIsNot() throws Exception {
        ZooKeeper writer = zooKeeper();
        String path = writer.create("/" + "x".repeat(4_000), null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        writer.addWatch(path, event -> received.incrementAndGet(), AddWatchMode.PERSISTENT);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(2))) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(44); // a connect request
            out.write(new byte[12]);
            out.writeInt(40_000);
            out.writeLong(0);
            out.writeInt(16);
            out.write(new byte[16]);
            out.writeInt(17); // a recursive watch of the root
            out.writeInt(1);
            out.writeInt(ZooDefs.OpCode.addWatch);
            out.writeInt(1);
            out.write('/');
            out.writeInt(AddWatchMode.PERSISTENT_RECURSIVE.getMode());
            FluxkeeperClient observer = client();
            awaitWatches(observer, 2);

            int rounds = 50; // 40 MB of paths, and the budget is 16 MiB
            List<Op> sets = Collections.nCopies(200, Op.setData(path, null, -1));
            for (int i = 0; i < rounds; i++) {
                writer.multi(sets);
            }
            await().until(() -> received.get() == rounds * sets.size());
            assertThat(peer.output()).containsOnlyOnce("furthest behind in reading watch events");
            awaitWatches(observer, 1);
            assertThat(disconnections).hasValue(0);
        }
    }
}
