package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NotEmptyException;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.SubtreeMove;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.test.StepVerifier;

@Tag("slow")
class MoveFindEditTest {
    @TempDir
    private static Path directory;

    private static SinglePeerEnsemble peer;
    private static FluxkeeperClient client;
    private static CommandLines cli;

    @BeforeAll
    static void start() {
        peer = new SinglePeerEnsemble(directory.resolve("data"));
        cli = new CommandLines(peer.server().clientAddress().toString());
        client = peer.lastingClient();
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    private static String ok(String command) {
        Run run = cli.run(command.split(" "));
        assertThat(run.code()).as("%s: %s", command, run.err()).isZero();
        return run.out();
    }

    private static String refused(String command) {
        Run run = cli.run(command.split(" "));
        assertThat(run.code()).as("%s: %s", command, run.err()).isOne();
        return run.err();
    }

    @Test
    void aMoveKeepsAclsKindsAndCountersAndCanBeReverted() {
        ok("put /kinds/old/plain text");
        ok("create --container /kinds/old/container");
        ok("create --ttl 7d /kinds/old/ttl soon");
        ok("create --acl ip:127.0.0.1:cdrw /kinds/old/jobs");
        ok("delete " + ok("create -s /kinds/old/jobs/job-").strip());
        ok("create -s /kinds/old/jobs/job- second");
        String before = ok("export /kinds/old");
        long zxid = client.raw().sync().block(SOON).zxid().value();

        assertThat(ok("mv /kinds/old /kinds/new")).isEqualToIgnoringNewLines("6 znodes moved");

        assertThat(client.raw().sync().block(SOON).zxid().value())
                .as("a session opens, one transaction, and the session closes")
                .isEqualTo(zxid + 3);
        assertThat(peer.children("/kinds")).containsExactly("new");
        assertThat(ok("export /kinds/new")).isEqualTo(before.replace("/old", "/new"));
        assertThat(ok("create -s /kinds/new/jobs/job-")).contains("job-0000000002");
        ok("revert --yes /kinds --to " + zxid);
        assertThat(peer.children("/kinds")).containsExactly("old");
        assertThat(ok("get /kinds/old/plain")).startsWith("text");
    }

    @Test
    void aMoveIsWholeOrRefused() {
        ok("put /whole/from x");
        client.raw()
                .multi(IntStream.range(0, SubtreeMove.ZNODES_MAX)
                        .<Operation>mapToObj(
                                i -> new Operation.Create("/whole/from/" + i, null, CreateMode.PERSISTENT, null))
                        .toList())
                .block(SOON);
        assertThat(refused("mv /whole/from /whole/to")).contains("does not fit into one transaction");
        assertThat(refused("mv /whole/from /whole/from/1/x")).contains("must not contain each other");
        ok("put /whole/group/a x");
        client.raw().create("/whole/group/member", null, CreateMode.EPHEMERAL).block(SOON);
        assertThat(refused("mv /whole/group /whole/to")).contains("/whole/group/member is ephemeral");
        assertThat(peer.children("/whole")).containsExactly("from", "group");

        client.raw().create("/whole/few", null).block(SOON);
        client.raw()
                .multi(IntStream.range(1, SubtreeMove.ZNODES_MAX)
                        .<Operation>mapToObj(
                                i -> new Operation.Create("/whole/few/" + i, null, CreateMode.PERSISTENT, null))
                        .toList())
                .block(SOON);
        assertThat(peer.lastingClient(builder -> builder.root("/whole"))
                        .at("/few")
                        .moveTo("/to")
                        .block(SOON))
                .isEqualTo(SubtreeMove.ZNODES_MAX);
        assertThat(peer.children("/whole")).containsExactly("from", "group", "to");
    }

    @Test
    void aMoveLosesNoWriteThatFollowsItsReads() {
        ok("put /raced/from 1");
        SubtreeMove move = new SubtreeMove(ZnodePath.of("/raced/from"), ZnodePath.of("/raced/to"));
        client.raw().sync().block(SOON);
        ServerReply.Refused obstacle = move.add(
                client.raw().get("/raced/from").block(SOON),
                client.raw().acl("/raced/from").block(SOON),
                List.of());
        assertThat(obstacle).isNull();
        var send = client.raw().when(move.conditions(), move.operations(), List.of());

        ok("put /raced/from/child 2");
        StepVerifier.create(send).expectError(NotEmptyException.class).verify(SOON);
        ok("delete /raced/from/child");
        ok("set /raced/from 3");
        assertThat(send.block(SOON).held()).isFalse();

        assertThat(peer.children("/raced")).containsExactly("from");
    }

    @Test
    void aMoveLeavesNoQuotaBehind() {
        ok("put /limited/app/jobs x");
        ok("quota --znodes 5 /limited/app/jobs");

        assertThat(refused("mv /limited/app /limited/other")).contains("quota");
    }

    @Test
    void findSelectsByNameContentAndAge() {
        ok("put /search/Rate-Limit 500");
        ok("put /search/app/a.json host=db1");
        ok("put /search/app/a.json.old host=db2");
        client.at("/search/large").put("x".repeat(1_000_000) + "db1").block(SOON);

        assertThat(ok("find /search --name limit").lines()).containsExactly("/search/Rate-Limit");
        assertThat(ok("find /search --name *.json").lines()).containsExactly("/search/app/a.json");
        assertThat(ok("find /search --contains db1").lines())
                .containsExactlyInAnyOrder("/search/app/a.json", "/search/large");
        assertThat(ok("find /search/app --newer 1h").lines()).hasSize(3);
        assertThat(ok("find /search --older 1h")).isEmpty();
        assertThat(ok("find /search --newer 1h --name json --contains db2").lines())
                .containsExactly("/search/app/a.json.old");

        ok("create --acl ip:10.0.0.1:cdrwa /search/closed db1");
        assertThat(refused("find /search --contains db1")).contains("/search/closed", "not searched");
    }

    @Test
    void anEditorsFinalNewlineDoesNotChangeANumber() {
        ok("put /edited 500");

        assertThat(cli.run("edit", "--editor", "echo 600 >", "/edited").code()).isZero();
        assertThat(ok("get --raw /edited")).isEqualTo("600");
        assertThat(cli.run("edit", "--editor", ": >", "/edited").code()).isOne();
        assertThat(cli.run("edit", "--editor", "! echo 700 >", "/edited").code())
                .isOne();
        assertThat(ok("get --raw /edited")).isEqualTo("600");
    }

    @Test
    void theTextSurvivesAConflict() throws IOException {
        ok("put /contested theirs");
        Path opened = directory.resolve("opened");
        Path saved = directory.resolve("saved");
        String editor = "touch '%s'; until [ -e '%s' ]; do sleep 0.05; done; echo mine >".formatted(opened, saved);
        CompletableFuture<Run> editing =
                CompletableFuture.supplyAsync(() -> cli.run("edit", "--editor", editor, "/contested"));
        try {
            await().until(() -> Files.exists(opened));
            ok("delete /contested");
            ok("put /contested recreated");
        } finally {
            Files.createFile(saved);
        }

        Run run = editing.join();

        assertThat(run.code()).isOne();
        assertThat(ok("get --raw /contested")).isEqualTo("recreated");
        Path kept = Path.of(run.err().lines().findFirst().orElseThrow().replaceFirst(".*your text is in ", ""));
        assertThat(kept).hasContent("mine");
        Files.delete(kept);
    }
}
