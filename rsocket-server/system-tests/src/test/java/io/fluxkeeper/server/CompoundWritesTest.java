package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.NotEmptyException;
import io.fluxkeeper.client.Outcome;
import io.fluxkeeper.client.WhenBuilder;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the native client's compound writes, which a ZooKeeper client sees as ordinary changes. */
@Tag("slow")
class CompoundWritesTest {
    @TempDir
    private Path data;

    private final BlockingQueue<WatchedEvent> events = new LinkedTransferQueue<>();
    private SinglePeerEnsemble peer;
    private FluxkeeperClient client;

    @BeforeEach
    void start() throws Exception {
        peer = new SinglePeerEnsemble(data);
        client = peer.client();
        peer.zooKeeper(event -> {}).addWatch("/", events::add, AddWatchMode.PERSISTENT_RECURSIVE);
    }

    @AfterEach
    void stop() throws InterruptedException {
        peer.close();
    }

    private void assertEvents(EventType type, String... paths) throws InterruptedException {
        for (String path : paths) {
            WatchedEvent event = events.poll(SOON.toSeconds(), TimeUnit.SECONDS);
            assertThat(event).as(path).isNotNull();
            assertThat(event.getType() + " " + event.getPath()).isEqualTo(type + " " + path);
        }
    }

    @Test
    void createWithParentsCreatesAncestorsAndCreateOrGetReturnsTheExistingZnode() throws Exception {
        ServerReply.Created first = client.raw()
                .create(CreateSpec.of("/a/b/c").data(new byte[] {1}).withParents())
                .block(SOON);
        ServerReply.Created again = client.raw()
                .create(CreateSpec.of("/a/b/c").data(new byte[] {2}).orGet())
                .block(SOON);

        assertThat(again.stat()).isEqualTo(first.stat());
        assertThat(again.stat().czxid()).isLessThan(again.zxid());
        assertThat(client.raw().get("/a/b/c").block(SOON).data()).containsExactly(1);
        assertThatThrownBy(() -> client.raw()
                        .create(CreateSpec.of("/a/b/c").withParents())
                        .block(SOON))
                .isInstanceOf(NodeExistsException.class);
        assertEvents(EventType.NodeCreated, "/a", "/a/b", "/a/b/c");
    }

    @Test
    void subtreeDeleteSpansSeveralTransactionsWithOneEventPerZnode() throws Exception {
        client.raw().create("/a", null).block(SOON);
        for (int from = 0; from < 1_200; from += 600) {
            MultiBuilder multi = client.multi();
            for (int i = from; i < from + 600; i++) {
                multi.create("/a/" + (1_000 + i), null, CreateMode.PERSISTENT);
            }
            multi.run().block(SOON);
        }
        assertThatThrownBy(() -> client.raw().deleteSubtree("/a", true).block(SOON))
                .isInstanceOf(NotEmptyException.class);

        assertThat(client.raw().deleteSubtree("/a").collectList().block(SOON))
                .extracting(ServerReply.SubtreeDeleted::deleted)
                .containsExactly(1_000, 201);

        for (int i = 0; i < 1_201; i++) {
            assertThat(events.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isNotNull();
        }
        assertEvents(EventType.NodeDeleted, "/a/2199", "/a/2198");
        assertThatThrownBy(() -> client.raw().deleteSubtree("/a").blockLast(SOON))
                .isInstanceOf(NoNodeException.class);
    }

    @Test
    void oneOfTwoClientsFindsTheConditionTrue() throws Exception {
        WhenBuilder take = client.when(Condition.absent("/leader"))
                .then(multi -> multi.create("/leader", new byte[] {1}, CreateMode.EPHEMERAL)
                        .set("/leader", new byte[] {2}, 0))
                .otherwise(multi -> multi.create("/waiting", null, CreateMode.PERSISTENT));

        Outcome first = take.run().block(SOON);
        Outcome second = take.run().block(SOON);

        assertThat(first.held()).isTrue();
        assertThat(first.stat(1).version()).isOne();
        assertThat(second.held()).isFalse();
        assertThat(client.raw().get("/leader").block(SOON).data()).containsExactly(2);
        assertEvents(EventType.NodeCreated, "/leader");
        assertEvents(EventType.NodeDataChanged, "/leader");
        assertEvents(EventType.NodeCreated, "/waiting");
        assertThatThrownBy(() -> take.run().block(SOON))
                .isInstanceOf(NodeExistsException.class)
                .hasMessage("NODE_EXISTS: otherwise[0]: /waiting exists already");
        assertThatThrownBy(() -> client.when()
                        .then(multi -> multi.delete("no path", -1))
                        .run()
                        .block(SOON))
                .isInstanceOf(BadRequestException.class)
                .hasMessageContaining("a path must start with /");
    }

    @Test
    void getAndSetAndGetAndDeleteReturnThePreviousValue() {
        client.raw().create("/a", new byte[] {1}).block(SOON);
        assertThat(client.raw()
                        .set("/a", new byte[] {2}, -1, true)
                        .block(SOON)
                        .previous()
                        .data())
                .containsExactly(1);
        assertThat(client.raw().delete("/a", 1, true).block(SOON).previous().data())
                .containsExactly(2);
        client.raw().create("/a", new byte[512]).block(SOON);
        assertThatThrownBy(() -> client.raw().delete("/a", -1, true).block(SOON))
                .isInstanceOf(BadRequestException.class)
                .hasMessageStartingWith("REPLY_TOO_LARGE: /a has 512 bytes");
        assertThat(client.raw().exists("/a").block(SOON)).isNotNull();
    }

    @Test
    void longSequenceNumbersAreOrderedWithinAMulti() {
        CreateSpec job = CreateSpec.of("/jobs/")
                .mode(CreateMode.PERSISTENT_SEQUENTIAL)
                .withParents()
                .withLongNumber();
        String alone = client.raw().create(job).block(SOON).path().name();
        Outcome together = client.multi().create(job).create(job).run().block(SOON);

        assertThat(List.of(alone, together.path(0).name(), together.path(1).name()))
                .isSorted()
                .doesNotHaveDuplicates()
                .allMatch(name -> name.matches("\\d{23}"));
    }

    @Test
    void sessionListsItsEphemerals() {
        FluxkeeperClient other = peer.client();
        client.raw().create("/a", null).block(SOON);
        for (String path : List.of("/b", "/a/b", "/c")) {
            client.raw().create(path, null, CreateMode.EPHEMERAL).block(SOON);
        }
        other.raw().create("/a/a", null, CreateMode.EPHEMERAL).block(SOON);
        client.raw().delete("/c").block(SOON);

        assertThat(client.ephemerals().map(ZnodePath::value).collectList().block(SOON))
                .containsExactly("/a/b", "/b");
        assertThat(other.ephemerals().map(ZnodePath::value).collectList().block(SOON))
                .containsExactly("/a/a");
        FluxkeeperClient none = peer.client(FluxkeeperClientBuilder::withoutSession);
        assertThatThrownBy(() -> none.ephemerals().blockLast(SOON))
                .isInstanceOf(BadRequestException.class)
                .hasMessageContaining("has no session");
    }

    /** Seven thousand names of 200 characters do not fit in one reply. */
    @Test
    void sessionListsMoreEphemeralsThanFitInOneReply() {
        List<String> owned = new ArrayList<>();
        for (int batch = 0; batch < 7; batch++) {
            MultiBuilder multi = client.multi();
            for (int i = 0; i < 1_000; i++) {
                String path = "/" + "x".repeat(200) + (10_000 + batch * 1_000 + i);
                multi.create(path, null, CreateMode.EPHEMERAL);
                owned.add(path);
            }
            multi.run().block(SOON);
        }
        assertThat(client.ephemerals().map(ZnodePath::value).collectList().block(SOON))
                .isEqualTo(owned);
    }
}
