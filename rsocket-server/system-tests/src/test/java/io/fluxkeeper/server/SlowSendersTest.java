package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.PartialFrameBudget;
import io.fluxkeeper.server.runtime.PeerAssembly;
import io.fluxkeeper.server.zookeeper.RawZooKeeper;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.metadata.TaggingMetadataCodec;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.transport.ClientTransport;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.transport.netty.client.WebsocketClientTransport;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/** Tests that other clients' frames can neither shut a client out nor end its session. */
@Tag("slow")
class SlowSendersTest {
    private static final int BUDGET = 8 << 20;
    private static final int LARGE = 600_000;
    private static final int SESSION_MILLIS = 4_000;

    private final PartialFrameBudget budget = new PartialFrameBudget(BUDGET);
    private final Disposable.Composite running = Disposables.composite();
    private final SinglePeerEnsemble peer = new SinglePeerEnsemble(
            null,
            server -> server.set(ConfigKey.WEBSOCKET_PORT, "0").parts(() -> new PeerAssembly(this::withSmallBudget)));

    private FrontServices withSmallBudget(FrontServices front) {
        return new FrontServices(
                front.mailbox(),
                front.port(),
                front.limits(),
                front.admission(),
                front.unanswered(),
                budget,
                front.unread(),
                front.passwords(),
                front.operators(),
                front.tls(),
                front.access(),
                front.users(),
                front.requestObservers(),
                front.load(),
                front.limitLog());
    }

    @AfterEach
    void close() {
        running.dispose();
        peer.close();
    }

    @Test
    void fastWritesOnBothPortsOvertakeSlowUploadsThatKeepArriving() throws Exception {
        ZooKeeper zooKeeper = peer.zooKeeper(event -> {});
        zooKeeper.create("/a", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        FluxkeeperClient client = peer.client();
        List<Future<?>> uploads = new CopyOnWriteArrayList<>();
        try (ExecutorService senders = Executors.newVirtualThreadPerTaskExecutor()) {
            Disposable arrivals = Flux.interval(Duration.ofMillis(50))
                    .subscribe(each -> uploads.add(senders.submit(this::uploadSlowly)));
            try {
                await().until(() -> budget.counted() > BUDGET / 2);

                for (int round = 0; round < 5; round++) {
                    zooKeeper.setData("/a", new byte[LARGE], -1);
                    client.raw().set("/a", new byte[LARGE]).block(SOON);
                }

                assertThat(uploads).noneMatch(upload -> upload.state() == Future.State.SUCCESS);
            } finally {
                arrivals.dispose();
                senders.shutdownNow();
            }
        }
    }

    /** Sends 900 kB at 70 kB/s. */
    private Void uploadSlowly() throws IOException, InterruptedException {
        try (RawZooKeeper sender = new RawZooKeeper(peer.zooKeeperAddress())) {
            sender.connect(40_000);
            sender.sendBytes(ByteBuffer.allocate(Integer.BYTES).putInt(900_000).array());
            for (int sent = 0; sent < 900_000; sent += 7_000) {
                sender.sendBytes(new byte[7_000]);
                Thread.sleep(100);
            }
        }
        return null;
    }

    @Test
    void sessionsOutliveTheirTimeoutWhileThePeerDoesNotReadTheirConnections() throws Exception {
        int tcp = peer.server().clientAddress().port();
        int webSocket = peer.server().webSocketAddress().orElseThrow().port();
        List<KeeperState> states = new CopyOnWriteArrayList<>();
        try (ZooKeeper zooKeeper =
                new ZooKeeper(peer.zooKeeperAddress(), SESSION_MILLIS, event -> states.add(event.getState()))) {
            zooKeeper.create("/alive", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            Runnable release = occupyTheBudget();
            CompletableFuture<Integer> code = new CompletableFuture<>();
            zooKeeper.setData("/alive", new byte[LARGE], -1, (result, path, none, stat) -> code.complete(result), null);
            List<CompletableFuture<String>> writes = List.of(
                    writeInNewSession(TcpClientTransport.create("127.0.0.1", tcp)),
                    writeInNewSession(WebsocketClientTransport.create("127.0.0.1", webSocket)));

            try (RawZooKeeper silent = new RawZooKeeper(peer.zooKeeperAddress())) {
                silent.connect(SESSION_MILLIS + 500);
                assertThat(silent.isOver())
                        .as("a younger, silent session has expired")
                        .isTrue();
            }
            assertThat(code).isNotDone();
            assertThat(writes).noneMatch(CompletableFuture::isDone);
            release.run();

            assertThat(code.get(SOON.toSeconds(), TimeUnit.SECONDS)).isZero();
            assertThat(states).containsExactly(KeeperState.SyncConnected);
            assertThat(writes).allSatisfy(write -> assertThat(write).succeedsWithin(SOON));
        }
    }

    /** Fills the memory for fast frames with two whose clock stands still. Returns the action that frees it. */
    private Runnable occupyTheBudget() {
        List<PartialFrameBudget.FrameAccount> accounts = new ArrayList<>();
        for (int buffered : List.of(BUDGET / 2, 1)) {
            EmbeddedChannel channel = new EmbeddedChannel();
            channel.freezeTime();
            accounts.add(budget.new FrameAccount(channel, why -> {}));
            // The first frame's length is unknown, so it only makes memory scarce. The second takes the reservation.
            accounts.getLast().setBuffered(buffered, buffered == 1 ? BUDGET : 0, 1);
        }
        return () -> accounts.forEach(account -> account.setBuffered(0, 0, 0));
    }

    /** Uses plain RSocket, because the Java client would keep its session by reconnecting. */
    private CompletableFuture<String> writeInNewSession(ClientTransport transport) {
        RSocket client = RSocketConnector.create()
                .metadataMimeType(WellKnownMimeType.MESSAGE_RSOCKET_ROUTING.getString())
                .dataMimeType("application/json")
                .connect(transport)
                .block(SOON);
        running.add(client);
        String session = client.requestResponse(request("session.open", "{'timeoutMillis':" + SESSION_MILLIS + "}"))
                .map(opened -> opened.getDataUtf8().replaceAll(".*\"session\":\"([^\"]+)\".*", "$1"))
                .block(SOON);
        String write = "{'stamp':{'session':'%s','cxid':'1','acked':'0'},'path':'/alive','data':'%s'}"
                .formatted(session, "A".repeat(LARGE));
        return client.requestResponse(request("znode.set", write))
                .map(Payload::getDataUtf8)
                .toFuture();
    }

    private static Payload request(String route, String json) {
        return DefaultPayload.create(
                Unpooled.copiedBuffer(json.replace('\'', '"'), StandardCharsets.UTF_8),
                TaggingMetadataCodec.createTaggingContent(ByteBufAllocator.DEFAULT, List.of(route)));
    }
}
