package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.jdi.ThreadReference;
import io.fluxkeeper.core.loopback.LoopbackAliases;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

@Tag("slow")
class LimitsIT extends Installation {
    private static final String READ_FROM_THE_FUTURE =
            "{'path':'/','stamp':{'atLeast':'" + ((1L << 40) + 1_000_000) + "'}}";

    @Test
    @ChecksKeys({"limits.requestBytesMax", "replica.replyBytesMax", "replica.treeBytesMax", "limits.watchBytesMax"})
    void sizesAreLimited() throws Exception {
        LaunchedPeer peer = peer().set("limits.requestBytesMax", "300KiB")
                .set("replica.replyBytesMax", "64KiB")
                .set("replica.treeBytesMax", "2MiB")
                .set("limits.watchBytesMax", "64KiB")
                .start();
        ApiClient api = peer.api();

        api.create("/large", 100_000);
        assertThat(api.call("znode.get", "{'path':'/large'}")).contains("REPLY_TOO_LARGE");
        assertThat(firstRefusal(api, 100)).contains("LIMIT_REACHED");
        assertThat(Flux.range(0, 100)
                        .concatMap(i -> api.send("znode.multi", ApiClient.creates(500, "/n-")))
                        .any(reply -> reply.contains("TREE_FULL"))
                        .block(SOON))
                .as("the tree is full before it has 50,000 znodes")
                .isTrue();
        assertThat(api.tryCreate("/too-large", 400_000)).contains("TOO_LARGE");
    }

    @Test
    void aRestartWithTooLittleMemoryIsReported() throws Exception {
        LaunchedPeer peer = peer().jvmOption("-Xmx256m").start();
        peer.api().call("znode.multi", ApiClient.creates(500, "/n-"));
        peer.stop();
        assertThat(peer.log()).doesNotContain("TREE_FULL", "-Xmx");

        peer.set("replica.treeBytesMax", "8KiB").jvmOption("-Xmx128m").start();

        await().untilAsserted(() -> assertThat(peer.log()).contains("limit of 8192", "TREE_FULL", "at least -Xmx256m"));
    }

    @Test
    @ChecksKeys({"limits.connectionsMax", "limits.connectionsPerAddressMax"})
    void connectionsAreLimited() throws Exception {
        LaunchedPeer peer = peer().set("limits.connectionsMax", 3)
                .set("limits.connectionsPerAddressMax", 2)
                .start();
        List<ApiClient> clients = new ArrayList<>();
        List<Boolean> served = new ArrayList<>();

        for (String from : List.of("127.0.0.2", "127.0.0.2", "127.0.0.2", "127.0.0.3", "127.0.0.4")) {
            LoopbackAliases.assume(from);
            try {
                clients.add(ApiClient.connect(from, peer.clientPort));
                served.add(clients.get(clients.size() - 1)
                        .call("znode.get", "{'path':'/'}")
                        .contains("\"stat\""));
            } catch (RuntimeException closedByThePeer) {
                served.add(false);
            }
        }

        clients.forEach(ApiClient::close);
        assertThat(served).containsExactly(true, true, false, true, false);
    }

    @Test
    @ChecksKeys({
        "replica.readWait",
        "replica.waitingReadsMax",
        "replica.bookmarkInterval",
        "replica.subscriberStallTime",
        "replica.subscriptionsMax"
    })
    void readsAndWatchesAreLimited() throws Exception {
        ApiClient api = peer().set("replica.readWait", "100ms")
                .set("replica.waitingReadsMax", 4)
                .set("replica.bookmarkInterval", "50ms")
                .set("replica.subscriberStallTime", "200ms")
                .set("replica.subscriptionsMax", 10)
                .start()
                .api();
        api.create("/busy", 0);

        assertThat(Flux.range(0, 9)
                        .concatMap(i -> api.send("znode.get", READ_FROM_THE_FUTURE))
                        .collectList()
                        .block(PROMISED_BY_KEY))
                .allMatch(reply -> reply.contains("READ_TIMEOUT"));
        assertThat(api.sendMany(100, "znode.get", READ_FROM_THE_FUTURE)
                        .collectList()
                        .block(SOON))
                .anyMatch(reply -> reply.contains("TOO_BUSY"));

        Disposable writer = Flux.interval(Duration.ofMillis(10))
                .onBackpressureDrop()
                .concatMap(i -> api.send("znode.set", "{'path':'/busy'}"))
                .subscribe();
        try {
            assertThat(api.watch("{'path':'/quiet'}")
                            .filter(item -> item.contains("bookmark"))
                            .take(45)
                            .count()
                            .block(PROMISED_BY_KEY))
                    .isEqualTo(45);
            StepVerifier.create(api.socket().requestStream(ApiClient.payload("watch", "{'path':'/busy'}")), 1)
                    .expectNextCount(1)
                    .expectErrorMatches(error -> error.getMessage().contains("SUBSCRIBER_STALLED"))
                    .verify(SOON);
        } finally {
            writer.dispose();
        }
        assertThat(firstRefusal(api, 11)).contains("LIMIT_REACHED");
    }

    @Test
    @ChecksKeys({
        "replica.thread",
        "mailbox.clientInputsMax",
        "mailbox.drainInputsMax",
        "mailbox.laneQuota",
        "replica.pendingWritesMax",
        "replica.sliceMax"
    })
    void queuesAndBatchesAreLimited() throws Exception {
        LaunchedPeer peer = peer().debuggable()
                .jvmOption("-XX:ActiveProcessorCount=2") // with two cores, the default is a shared thread
                .set("replica.thread", "own")
                .set("mailbox.clientInputsMax", 100)
                .set("mailbox.drainInputsMax", 1)
                .set("mailbox.laneQuota", 1)
                .set("replica.pendingWritesMax", 10)
                .set("replica.sliceMax", 1)
                .set("timing.tickTime", "250ms")
                .start();
        ApiClient api = peer.api();
        api.create("/a", 0);

        try (Debugger debugger = peer.debugger()) {
            overflow(debugger.suspend("fluxkeeper-replica"), api, 150, "znode.get", "{'path':'/a'}");
            // Repeated, because a tick makes the replica handle everything that was waiting in one batch.
            await().until(() -> batchesFor(20, peer, debugger) >= 18);

            overflow(debugger.suspend("fluxkeeper-journal"), api, 30, "znode.set", "{'path':'/a'}");

            assertThat(turnsOfTwoWatchesCatchingUp(peer, api, debugger)).isGreaterThan(100);
        }
    }

    private static long turnsOfTwoWatchesCatchingUp(LaunchedPeer peer, ApiClient api, Debugger debugger) {
        for (int i = 0; i < 300; i++) {
            api.set("/a", 1);
        }
        List<Integer> receivers = new CopyOnWriteArrayList<>();
        ThreadReference replica = debugger.suspend("fluxkeeper-replica");
        // Each watch requests all its items at once. Otherwise the client's further requests would decide the turns.
        Flux.just(1, 2)
                .flatMap(
                        id -> api.watch("{'path':'/a','from':{'zxid':'0'}}")
                                .take(300)
                                .map(item -> id),
                        2,
                        300)
                .subscribe(receivers::add);
        await().until(() -> peer.metric("fluxkeeper_mailbox_waiting", "clients") >= 4);
        replica.resume();
        await().until(() -> receivers.size() == 600);
        return IntStream.range(1, 600)
                .filter(i -> !receivers.get(i).equals(receivers.get(i - 1)))
                .count();
    }

    /** Returns the number of batches that the replica needs for reads that are all queued already. */
    private static double batchesFor(int reads, LaunchedPeer peer, Debugger debugger) throws Exception {
        ThreadReference replica = debugger.suspend("fluxkeeper-replica");
        double before = peer.metric("fluxkeeper_replica_drain_count");
        CompletableFuture<String> done =
                peer.api().sendMany(reads, "znode.get", "{'path':'/a'}").last().toFuture();
        await().until(() -> peer.metric("fluxkeeper_mailbox_waiting", "lane=\"clients\"") >= reads);
        replica.resume();
        assertThat(done).succeedsWithin(SOON);
        return peer.metric("fluxkeeper_replica_drain_count") - before;
    }

    /** Overflows the queue of a suspended thread. Some requests are rejected, and the rest succeed once it resumes. */
    private static void overflow(ThreadReference suspended, ApiClient api, int count, String route, String request) {
        List<String> replies = new CopyOnWriteArrayList<>();
        api.sendMany(count, route, request).subscribe(replies::add);
        await().untilAsserted(() -> assertThat(replies).anyMatch(reply -> reply.contains("TOO_BUSY")));
        suspended.resume();
        await().until(() -> replies.size() == count);
        assertThat(replies).anyMatch(reply -> reply.contains("\"stat\""));
    }

    /** Opens watches and returns the first rejection. */
    private static String firstRefusal(ApiClient api, int watches) {
        return Flux.range(0, watches)
                .flatMap(i -> api.watch("{'path':'/watched-" + i + "'}"), watches)
                .filter(item -> item.contains("\"code\""))
                .blockFirst(SOON);
    }
}
