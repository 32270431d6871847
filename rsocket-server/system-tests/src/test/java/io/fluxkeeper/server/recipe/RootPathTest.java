package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.cli.Cli;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ReadOperation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.SinglePeerEnsemble;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests clients and commands with a root path (chroot), verified by a client without one. */
class RootPathTest {
    private static final byte[] ONE = {'1'};

    private static SinglePeerEnsemble scene;
    private static FluxkeeperClient whole;

    @BeforeAll
    static void start() {
        scene = new SinglePeerEnsemble();
        whole = scene.lastingClient();
        whole.at("/teams").create(null).block(SOON);
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    private static FluxkeeperClient below(String root) {
        return scene.lastingClient(builder -> builder.root(root));
    }

    @Test
    void rootIsCreatedAndPathsAreRelativeToIt() {
        FluxkeeperClient client = below("/teams/new/calls");
        assertThat(client.raw().create("/a", null).block(SOON).path()).hasToString("/a");
        assertThat(client.raw()
                        .create("/", null, CreateMode.EPHEMERAL_SEQUENTIAL)
                        .block(SOON)
                        .path())
                .hasToString("/0000000001");
        client.withoutRoot()
                .raw()
                .create("/teams/new/calls-not", null, CreateMode.EPHEMERAL)
                .block(SOON);
        client.raw().set("/a", ONE).block(SOON);

        assertThat(whole.raw().get("/teams/new/calls/a").block(SOON).text()).isEqualTo("1");
        assertThat(client.raw()
                        .getInParts("/a", 1, Freshness.local())
                        .blockLast(SOON)
                        .text())
                .isEqualTo("1");
        assertThat(client.raw().childNames(ChildrenSpec.of("/")).toIterable()).containsExactly("0000000001", "a");
        assertThat(client.raw().list(ChildrenSpec.of("/"), true).blockLast(SOON).text())
                .isEqualTo("1");
        assertThat(client.ephemerals().map(ZnodePath::value).toIterable()).containsExactly("/0000000001");
        assertThatThrownBy(() -> client.raw().get("/b").block(SOON))
                .hasMessageContaining("/teams/new/calls/b")
                .isInstanceOfSatisfying(
                        NoNodeException.class,
                        missing -> assertThat(missing.path()).isEqualTo("/b"));
    }

    @Test
    void pathsInMultiAndMultiReadAreRelativeToTheRoot() {
        FluxkeeperClient client = below("/teams/multi");
        Zxid created = client.raw().create("/a", ONE).block(SOON).zxid();
        var chosen = client.when(
                        Condition.exists("/a"),
                        Condition.absent("/teams"),
                        Condition.version("/a", 0),
                        Condition.czxid("/a", created),
                        Condition.data("/a", ONE))
                .then(multi -> multi.create("/b", null, CreateMode.PERSISTENT))
                .run()
                .block(SOON);
        assertThat(chosen.path(0)).isEqualTo(ZnodePath.of("/b"));

        var done = client.multi()
                .create("/c", null, CreateMode.PERSISTENT)
                .check("/a", 0)
                .set("/c", ONE, 0)
                .setAcl("/c", null, 0)
                .delete("/a", 0)
                .deleteSubtree("/b", true)
                .run()
                .block(SOON);
        ZnodePath c = ZnodePath.of("/c");
        assertThat(done.path(0)).isEqualTo(c);
        assertThat(scene.children("/teams/multi")).containsExactly("c");

        List<ReadOperation> reads = List.of(
                new ReadOperation.Get(c),
                new ReadOperation.Exists(c),
                new ReadOperation.Children(c),
                new ReadOperation.GetAcl(c));
        assertThat(client.raw().multiRead(reads).block(SOON).results())
                .extracting("stat.czxid")
                .containsOnly(done.zxid());
    }

    @Test
    void rootPrefixIsStrippedFromEventsOnlyOnce() {
        FluxkeeperClient client = below("/twice");
        Zxid before = client.lastSeen();
        client.raw().create("/twice", null).block(SOON);

        assertThat(client.observe(ObserveSpec.subtree("/").includingData())
                        .ofType(TreeEvent.Present.class)
                        .take(2)
                        .map(event -> event.path().value())
                        .toIterable())
                .containsExactly("/", "/twice");
        assertThat(client.watch(WatchSpec.znode("/twice").after(before)).blockFirst(SOON))
                .extracting("path")
                .hasToString("/twice");
    }

    @Test
    void aQuotaOnTheRootLimitsTheTeam() {
        FluxkeeperClient client = below("/teams/quota");
        client.admin().setQuota("/", new QuotaLimits(null, null, 1L, null)).block(SOON);

        assertThat(whole.admin().quota("/teams/quota").block(SOON).limits().hardCount())
                .isEqualTo(1);
        assertThatThrownBy(() -> client.raw().create("/a", null).block(SOON)).hasMessageContaining("QUOTA_EXCEEDED");
    }

    @Test
    void locksUnderDifferentRootsAreIndependentAndRecreateADeletedRoot() {
        FluxkeeperClient first = below("/gone/first");
        FluxkeeperClient second = below("/gone/second");
        whole.raw().deleteSubtree("/gone").blockLast(SOON);

        DistributedLock.of("/lock")
                .using(
                        first,
                        outer -> DistributedLock.of("/lock")
                                .using(second, fence -> fence.run(multi -> multi.set("/", ONE, -1))))
                .blockLast(SOON);

        assertThat(whole.raw().get("/gone/second").block(SOON).text()).isEqualTo("1");
        scene.expectNothingLeftAt("/gone/first/lock");
    }

    @Test
    void aRootThatCannotBeCreatedFailsConnectingAndLeavesNoSession() {
        whole.raw().create(CreateSpec.of("/closed/given").withParents()).block(SOON);
        whole.raw()
                .setAcl("/closed", List.of(new Acl(Acl.READ, Acl.OPEN.identity())), -1)
                .block(SOON);
        below("/closed/given").raw().create("/a", null).block(SOON);
        int sessions = whole.admin().status().block(SOON).sessions();

        assertThatThrownBy(() -> below("/closed/other")).hasMessageContainingAll("NO_AUTH", "/closed");
        assertThat(whole.admin().status().block(SOON).sessions()).isEqualTo(sessions);
    }

    @Test
    void invalidRootsAndPathsAreNamedInTheError() {
        assertThatThrownBy(() -> below("app")).hasMessage("root: a path must start with /: \"app\"");
        assertThatThrownBy(() -> FluxkeeperClient.builder().addresses("127.0.0.1:1/a,127.0.0.1:2/b"))
                .hasMessage("a client must have only one root, not both /a and /b");
        FluxkeeperClient client = below("/teams/wrong");
        for (String path : List.of("x", "", "/../x")) {
            assertThatThrownBy(() -> client.raw().create(path, null).block(SOON))
                    .isInstanceOf(BadRequestException.class);
        }
    }

    @Test
    void commandsTakeTheRootAfterTheAddress() {
        assertThat(run(1, "/cli", "ls", "/")).contains("NO_NODE");
        assertThat(run(0, "/cli", "create", "/zookeeper", "ours")).isEqualToIgnoringNewLines("/zookeeper");
        assertThat(run(0, "/cli", "export", "/")).contains("\"/zookeeper\"");
        run(0, "/cli", "cp", "-r", "/", "/", "--to", address("/copy"));
        assertThat(whole.raw().get("/copy/zookeeper").block(SOON).text()).isEqualTo("ours");

        assertThat(run(2, "/cli", "cp", "-r", "--replace", "/zookeeper", "/cli", "--to", address("")))
                .contains("source and destination are in the same ensemble");
        assertThat(run(2, "/cli", "delete", "-r", "/")).contains("connect without the chroot");
        run(0, "/cli", "delete", "-r", "/zookeeper");
        assertThat(scene.children("/cli")).isEmpty();
    }

    private static String address(String root) {
        return scene.server().clientAddress() + root;
    }

    private static String run(int expectedCode, String root, String... words) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        String[] line =
                Stream.concat(Stream.of("-c", address(root)), Stream.of(words)).toArray(String[]::new);
        int code = Cli.run(line, InputStream.nullInputStream(), out, out, new AtomicBoolean());
        assertThat(code).as(said.toString(UTF_8)).isEqualTo(expectedCode);
        return said.toString(UTF_8);
    }
}
