package io.fluxkeeper.server.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.server.operator.CommandLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A revert exits with 0 only if everything is as it was, and otherwise prints a command that restores the rest. */
@Tag("slow")
class UndeleteTest {
    private static final Duration SOON = SinglePeerEnsemble.SOON;
    private static final String ANNA = "--auth=anna:secret ";

    @TempDir
    private static Path data;

    private static SinglePeerEnsemble peer;
    private static FluxkeeperClient client;
    private static CommandLines cli;

    @BeforeAll
    static void start() {
        peer = new SinglePeerEnsemble(data);
        client = peer.lastingClient();
        cli = new CommandLines(peer.server().clientAddress().toString());
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    private static long put(String path, String text) {
        return client.at(path).put(text).block(SOON).mzxid().value();
    }

    private static String run(int code, String line) {
        CommandLines.Run run = cli.run((ANNA + line).split(" ", -1));
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run.out() + run.err();
    }

    /** Returns the arguments of the command that restores what was left out. */
    private static String remedy(String output) {
        String line = output.lines()
                .filter(each -> each.contains("to restore"))
                .reduce((earlier, later) -> later)
                .orElseThrow();
        return line.substring(line.indexOf("revert /"));
    }

    @Test
    void aDefaultThatWasCreatedAndDeletedDuringTheDeletionStaysAway() {
        put("/raced/zz/limit", "500");
        run(0, "setacl /raced/zz/limit auth::cdrwa");
        Flux.range(0, 8_000)
                .<Operation>map(i -> new Operation.Create("/raced/" + i, null, CreateMode.PERSISTENT, null))
                .buffer(1_000)
                .concatMap(client.raw()::multi)
                .blockLast(SOON);
        put("/raced/limit", "500");
        run(0, "setacl /raced/limit auth::cdrwa");
        Disposable program = Flux.just("/raced/limit", "/raced/zz/limit")
                .concatMap(path -> client.raw()
                        .create(path, ZnodeData.text("10"))
                        .onErrorResume(NodeExistsException.class, exists -> Mono.empty())
                        .onErrorResume(NoNodeException.class, noParent -> Mono.empty()))
                .repeat()
                .subscribe();
        try {
            await().atMost(SOON)
                    .pollDelay(Duration.ZERO)
                    .until(() -> cli.run(ANNA.strip(), "delete", "-r", "/raced").code() == 0);
        } finally {
            program.dispose();
        }
        client.raw().sync().block(SOON);

        run(0, "revert /raced --undelete --yes");

        assertThat(peer.children("/raced").size()).isEqualTo(8_002);
        for (String path : List.of("/raced/limit", "/raced/zz/limit")) {
            assertThat(run(0, "get " + path)).startsWith("500");
            assertThat(run(0, "getacl " + path)).doesNotContain("anyone");
        }
    }

    @Test
    void thePrintedCommandRestoresWhatAProgramHasCreatedAgain() {
        put("/config/db/limit", "500");
        put("/config/other", "kept");
        run(0, "setacl /config/db auth::cdrwa");
        String before = run(0, "export --acl /config/db");
        run(0, "delete -r /config");
        put("/config/db/limit", "10");

        String output = run(1, "revert /config --undelete --yes");
        assertThat(output).contains("Partly reverted", "/config/db: it was created again, with another ACL");
        assertThat(run(0, "get /config/db/limit")).startsWith("10");
        put("/config/other", "newer");
        put("/config/db/added", "newer");

        run(0, remedy(output) + " --yes");

        run(0, "delete /config/db/added");
        assertThat(run(0, "export --acl /config/db").replaceAll(",\"sequence\":\\d+", ""))
                .isEqualTo(before.replaceAll(",\"sequence\":\\d+", ""));
        assertThat(run(0, "get /config/other")).startsWith("newer");
    }

    @Test
    void aZnodeThatIsAllThatWasDeletedIsLeftOutToo() {
        put("/counter", "1001");
        run(0, "delete /counter");
        put("/counter", "2");

        run(0, remedy(run(1, "revert /counter --undelete --yes")) + " --yes");

        assertThat(run(0, "get /counter")).startsWith("1001");
        run(2, "revert /counter --to 1s --overwrite");
    }

    @Test
    void anEqualZnodeGetsItsCounterAndVersionBack() {
        put("/ids", "");
        put("/ids", "");
        client.raw().create("/ids/n-", null, CreateMode.EPHEMERAL_SEQUENTIAL).block(SOON);
        client.raw().delete("/ids/n-0000000000").block(SOON);
        run(0, "delete /ids");
        put("/ids", "");

        run(0, "revert /ids --undelete --yes");

        assertThat(client.raw().exists("/ids").block(SOON).version()).isOne();
        assertThat(run(0, "create -s /ids/n-")).contains("n-0000000001");
    }

    @Test
    void anAclThatStaysStricterIsLeftOutUntilItIsReopened() {
        long open = put("/locked/a", "");
        run(0, "setacl -R /locked auth::cdrwa");

        run(0, remedy(run(1, "revert /locked --yes --to " + open)) + " --yes");

        assertThat(run(0, "getacl /locked/a")).contains("anyone");
    }

    @Test
    void aZnodeThatHadExpiredComesBackWithAWarning() {
        put("/leases", "");
        client.raw()
                .create("/leases/long", null, CreateMode.PERSISTENT, null, Duration.ofDays(1))
                .block(SOON);
        Zxid both = client.raw()
                .create("/leases/short", null, CreateMode.PERSISTENT, null, Duration.ofMillis(1))
                .block(SOON)
                .zxid();
        await().atMost(SOON).until(() -> peer.children("/leases").size() == 1);
        run(0, "delete /leases/long");

        assertThat(run(0, "revert /leases --yes --to " + both.value()))
                .contains("/leases/short: its TTL had expired", "their TTL again: /leases/short\n")
                .doesNotContain("/leases/long:");
    }
}
