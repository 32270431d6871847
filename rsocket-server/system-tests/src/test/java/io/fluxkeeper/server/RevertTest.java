package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Revert;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.tool.Tools;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reverts and purges through the Java client, beside other clients. */
@Tag("slow")
class RevertTest {
    private static final Acl ANNAS = new Acl(Acl.ALL, new Identity("auth", ""));

    @TempDir
    private static Path data;

    private static SinglePeerEnsemble peer;
    private static FluxkeeperClient client;

    @BeforeAll
    static void start() {
        peer = new SinglePeerEnsemble(
                data, server -> server.set(ConfigKey.ADMIN, "127.0.0.1:0").set(ConfigKey.COMMIT_INTERVAL, "100ms"));
        client = peer.client("digest", "anna:secret");
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    private static Zxid put(String path, String text) {
        return client.at(path).put(text).block(SOON).mzxid();
    }

    private static String get(String path) {
        return client.raw().get(path).block(SOON).text();
    }

    private static void deleteAll(String path) {
        client.raw().deleteSubtree(path).blockLast(SOON);
    }

    private static Zxid fill(String parent, int count) {
        put(parent, "");
        return Flux.range(0, count)
                .map(i -> new Operation.Create(parent + "/" + i, ZnodeData.text("v" + i), CreateMode.PERSISTENT, null))
                .cast(Operation.class)
                .buffer(1_000)
                .concatMap(client.raw()::multi)
                .blockLast(SOON)
                .zxid();
    }

    private static void assertRefused(Mono<?> call, ErrorCode code, String text) {
        assertThatThrownBy(() -> call.block(SOON))
                .hasMessageStartingWith(code.name())
                .hasMessageContaining(text);
    }

    @Test
    void aSmallRevertIsOneTransactionThatWatchersSeeAndThatCanBeReverted() {
        put("/small/changed", "old");
        Zxid good = put("/small/deleted", "x");
        put("/small/changed", "new");
        deleteAll("/small/deleted");
        Zxid bad = put("/small/created", "y");

        Zxid before =
                client.asOf(good).previewRevert("/small").flatMap(Revert::apply).block(SOON);

        assertThat(client.watch(WatchSpec.subtree("/small").from(ChangePosition.after(bad)))
                        .ofType(TreeEvent.Changed.class)
                        .take(3)
                        .map(event -> event.zxid() + " " + event.type() + " " + event.path())
                        .collectList()
                        .block(SOON))
                .containsExactly(
                        before.next() + " DELETED /small/created",
                        before.next() + " DATA_CHANGED /small/changed",
                        before.next() + " CREATED /small/deleted");
        client.asOf(before).previewRevert("/small").flatMap(Revert::apply).block(SOON);
        assertThat(client.asOf(bad).diff("/small").collectList().block(SOON)).isEmpty();
        assertThat(get("/small/changed")).isEqualTo("new");
    }

    static Stream<Named<Consumer<String>>> laterChanges() {
        return Stream.of(
                Named.of("a set", top -> put(top + "/changed", "later")),
                Named.of("a set of a znode to delete", top -> put(top + "/created", "later")),
                Named.of(
                        "an ACL",
                        top -> client.raw()
                                .setAcl(top + "/created", List.of(ANNAS), -1)
                                .block(SOON)),
                Named.of("a child", top -> put(top + "/created/child", "later")),
                Named.of("a create", top -> put(top + "/deleted", "later")),
                Named.of("a delete and a create", top -> {
                    deleteAll(top + "/created");
                    put(top + "/created", "y");
                }));
    }

    @ParameterizedTest
    @MethodSource("laterChanges")
    void aChangeAfterThePreviewIsNeverOverwritten(Consumer<String> change) {
        String top = "/later-" + client.lastSeen().value();
        put(top + "/changed", "old");
        Zxid good = put(top + "/deleted", "x");
        put(top + "/changed", "new");
        deleteAll(top + "/deleted");
        put(top + "/created", "y");
        Revert revert = client.asOf(good).previewRevert(top).block(SOON);
        assertThat(client.asOf(good).previewRevert(top).block(SOON).code()).isEqualTo(revert.code());

        change.accept(top);
        Zxid changed = client.lastSeen();

        assertRefused(revert.apply(), ErrorCode.BAD_VERSION, "has changed since the preview, so nothing was reverted");
        assertThat(client.asOf(changed).diff(top).collectList().block(SOON)).isEmpty();
        assertThat(client.asOf(good).previewRevert(top).block(SOON).code()).isNotEqualTo(revert.code());
    }

    @Test
    void aCancelledRevertIsFinishedByTheNextAndGivesOutNoSequentialNameTwice() {
        fill("/large", 2_600);
        deleteAll("/large/7");
        Zxid good = client.lastSeen();
        deleteAll("/large");

        Revert first = client.asOf(good).previewRevert("/large").block(SOON);
        assertThat(first.transactions()).isEqualTo(3);
        first.applyWithProgress().take(1).blockLast(SOON);
        Revert rest = client.asOf(good).previewRevert("/large").block(SOON);
        assertThat(rest.transactions()).isEqualTo(2);
        rest.apply().block(SOON);

        assertThat(client.asOf(good).diff("/large").collectList().block(SOON)).isEmpty();
        assertThat(client.raw()
                        .create("/large/n-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                        .block(SOON)
                        .path()
                        .name())
                .isEqualTo("n-0000002600");
    }

    @Test
    void valuesLargerThanAReplyComeBackWhole() {
        SinglePeerEnsemble small =
                new SinglePeerEnsemble(null, server -> server.set(ConfigKey.REPLY_BYTES_MAX, "64KiB"));
        try (small) {
            FluxkeeperClient writer = small.client();
            byte[] value = new byte[700_000];
            new SplittableRandom(1).nextBytes(value);
            Zxid good = Flux.just("/big/a", "/big/b")
                    .concatMap(path ->
                            writer.raw().create(CreateSpec.of(path).data(value).withParents()))
                    .blockLast(SOON)
                    .zxid();
            writer.raw().deleteSubtree("/big").blockLast(SOON);

            writer.asOf(good).previewRevert("/big").flatMap(Revert::apply).block(SOON);

            assertThat(writer.raw().get("/big/a").block(SOON).data()).isEqualTo(value);
            assertThat(writer.raw().get("/big/b").block(SOON).data()).isEqualTo(value);
        }
    }

    @Test
    void aClientWithARootSeesRelativePaths() {
        Zxid good = put("/tenant/app/a", "old");
        deleteAll("/tenant/app");
        FluxkeeperClient tenant = peer.client(options -> options.root("/tenant"));

        assertThat(tenant.asOf(good)
                        .subtree("/")
                        .map(entry -> entry.path().value())
                        .collectList()
                        .block(SOON))
                .containsExactly("/", "/app", "/app/a");
        assertThat(tenant.asOf(good).children("/app").collectList().block(SOON)).containsExactly("a");
        assertRefused(
                tenant.asOf(good).previewRevert("/app/a"), ErrorCode.NO_NODE, "/tenant/app does not exist any more");
        Revert revert = tenant.asOf(good).previewRevert("/app").block(SOON);
        assertThat(revert.steps()).extracting(step -> step.path().value()).containsExactly("/app", "/app/a");
        revert.apply().block(SOON);
        assertThat(get("/tenant/app/a")).isEqualTo("old");
    }

    @Test
    void anAclThatGrantsOtherPermissionsIsRestoredOnlyOnRequest() {
        List<Acl> bobs = List.of(ANNAS, new Acl(Acl.READ, new Identity("ip", "10.0.0.1")));
        put("/acl", "for bob");
        Zxid good = client.raw().setAcl("/acl", bobs, -1).block(SOON).zxid();
        client.raw()
                .setAcl("/acl", List.of(ANNAS, new Acl(Acl.READ, new Identity("ip", "10.0.0.2"))), -1)
                .block(SOON);

        assertRefused(client.asOf(good).previewRevert("/acl"), ErrorCode.INVALID_ACL, "reopen");
        assertRefused(peer.client().asOf(good).previewRevert("/acl", true), ErrorCode.NO_AUTH, "/acl");
        client.asOf(good).previewRevert("/acl", true).flatMap(Revert::apply).block(SOON);
        assertThat(client.raw().acl("/acl").block(SOON).acl()).contains(bobs.get(1));
    }

    @Test
    void aPointOutsideThePastIsAnErrorThatNamesTheLimit() {
        put("/range", "x");

        assertRefused(
                client.asOf(Instant.EPOCH).previewRevert("/range"),
                ErrorCode.PAST_INCOMPLETE,
                "the earliest time is "
                        + Instant.ofEpochMilli(
                                client.pastReach("/range").block(SOON).timeMillis()));
        assertThatThrownBy(() -> client.asOf(Zxid.of(99, 1)).get("/range").block(SOON))
                .hasMessageContaining("is in the future");
        assertThatThrownBy(() ->
                        client.asOf(client.lastSeen()).get("/zookeeper/users").block(SOON))
                .hasMessageContaining("only operators");
        assertThatThrownBy(
                        () -> client.asOf(client.lastSeen()).get("/zookeeper").block(SOON))
                .hasMessageContaining("is not kept");
    }

    @Test
    void aPurgedSecretLeavesThePastTheHistoryAndLaterBackups(@TempDir Path backups) throws Exception {
        put("/vault/700", "hunter2");
        client.raw().setAcl("/vault/700", List.of(ANNAS), -1).block(SOON);
        Zxid leaked = Flux.range(0, 3_000)
                .filter(i -> i != 700)
                .flatMap(i -> client.at("/vault/" + i).put("v"))
                .map(Stat::mzxid)
                .reduce(Zxid::max)
                .block(SOON);
        deleteAll("/vault");
        await().until(() -> backup(backups).contains("hunter2"));
        assertThat(client.asOf(leaked).get("/vault/700").block(SOON).text()).isEqualTo("hunter2");
        client.raw().create(CreateSpec.of("/vault-acl").acl(List.of(ANNAS))).block(SOON);
        SinglePeerEnsemble.assertDenied(() -> client.admin().purge("/vault/700").block(SOON));

        peer.operator().admin().purge("/vault/700").block(SOON);

        assertRefused(client.asOf(leaked).get("/vault/700"), ErrorCode.PAST_INCOMPLETE, "purged");
        assertThat(client.at("/vault/700").history().block(SOON).revisions()).isEmpty();
        await().until(() -> !backup(backups).contains("hunter2"));
        assertThat(client.asOf(leaked).get("/vault/701").block(SOON).text()).isEqualTo("v");
    }

    private static String backup(Path directory) throws Exception {
        Path file = directory.resolve("backup");
        Files.deleteIfExists(file);
        new Tools(new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8))
                .run("backup", new String[] {
                    file.toString(),
                    "--admin",
                    peer.server().adminAddress().orElseThrow().toString(),
                    "--token-file",
                    data.resolve("operator.token").toString()
                });
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
