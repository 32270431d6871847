package io.fluxkeeper.server.undo;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.server.operator.CommandLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A revert exits with 0 only if everything is as it was, and otherwise prints a command that restores the rest. */
@Tag("slow")
class UndeleteTest {
    private static final String ANNA = "--auth=anna:secret ";
    private static final String FIRST = ": 1. to undo";
    private static final String EARLIER = "all deletes since";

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
            await().pollDelay(Duration.ZERO)
                    .until(() -> cli.run(ANNA.strip(), "delete", "-r", "/raced").code() == 0);
        } finally {
            program.dispose();
        }
        client.raw().sync().block(SOON);

        // The program may have lost the race, which leaves no doubt.
        CommandLines.Run undelete = cli.run(ANNA.strip(), "revert", "/raced", "--undelete", "--yes");
        if (undelete.code() != 0) {
            run(1, "get /raced");
            run(0, choice(undelete.err(), undelete.err().contains(EARLIER) ? EARLIER : FIRST));
        }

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
        run(0, "setacl --only /config/db auth::cdrwa");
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
    void thePrintedCommandTouchesOnlyWhatWasLeftOut() {
        List.of("a", "b", "written", "tightened", "equal", "jobs/1").forEach(name -> put("/later/" + name, "500"));
        run(0, "setacl /later/a auth::cdrwa,world:anyone:rw");
        run(0, "delete -r /later");
        put("/later/a", "10");
        run(0, "setacl /later/a auth::cdrwa");
        put("/later/b", "10");
        put("/later/equal", "500");
        String remedy = remedy(run(1, "revert /later --undelete --yes"));
        put("/later/b", "11");
        put("/later/written", "newer");
        put("/later/equal", "newer");
        run(0, "setacl /later/tightened auth::cdrwa");
        run(0, "delete /later/jobs/1");

        run(0, remedy + " --yes");

        assertThat(Stream.of("a", "b", "written", "equal").map(name -> get("/later/" + name)))
                .containsExactly("500", "500", "newer", "newer");
        assertThat(run(0, "getacl /later/tightened")).doesNotContain("anyone");
        assertThat(peer.children("/later/jobs")).isEmpty();
    }

    @Test
    void thePrintedCommandForAnAclKeepsTheLaterChangesBelowIt() {
        long open = put("/above/child", "old");
        run(0, "setacl --only /above auth::cdrwa");
        String remedy = remedy(run(1, "revert /above --yes --to " + open));
        put("/above/child", "newer");
        run(0, "put /above/added newer");

        run(0, remedy + " --yes");

        assertThat(List.of(get("/above/child"), get("/above/added"))).containsOnly("newer");
        run(2, "revert /above --to 1s --only /elsewhere");
    }

    @Test
    void aSingleSequentialZnodeComesBackWithItsDirectorysCounter() {
        put("/single", "then");
        List<ZnodePath> jobs = Stream.generate(() -> client.raw()
                        .create("/single/job-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                        .block(SOON)
                        .path())
                .limit(3)
                .toList();
        run(0, "delete -r /single");
        put("/single", "now");

        run(0, "revert /single --undelete --yes --only " + jobs.get(2));

        client.raw()
                .create("/single/job-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                .block(SOON);
        assertThat(peer.children("/single")).containsExactlyInAnyOrder("job-0000000002", "job-0000000003");
        assertThat(get("/single")).isEqualTo("now");
    }

    @Test
    void manyZnodesThatWereLeftOutGetSeveralCommands() {
        List<String> paths = IntStream.range(0, 150)
                .mapToObj(i -> "/many/" + "n".repeat(1_000) + i)
                .toList();
        put("/many/job", "");
        paths.forEach(path -> put(path, "500"));
        run(0, "delete -r /many");
        paths.forEach(path -> put(path, "10"));
        List<String> remedies = run(1, "revert /many --undelete --yes")
                .lines()
                .filter(line -> line.contains("to restore"))
                .toList();
        run(0, "delete /many/job");

        remedies.forEach(line -> run(0, remedy(line) + " --yes"));

        assertThat(peer.children("/many").size()).isEqualTo(paths.size());
        assertThat(paths.stream().map(path -> client.raw().get(path).block(SOON).text()))
                .containsOnly("500");
        assertThat(remedies.size()).isEqualTo(2);
    }

    private static String get(String path) {
        return run(0, "get --raw " + path).strip();
    }

    /** Returns the arguments of the last command that is offered for this purpose. */
    private static String choice(String output, String purpose) {
        String line =
                output.lines().filter(each -> each.contains(purpose)).toList().getLast();
        return line.substring(line.indexOf("revert /")) + " --yes";
    }

    @ParameterizedTest
    @CsvSource({FIRST + ", 500", "only the end, 10"})
    void aPathThatOneDeletionHasDeletedWithTwoValuesNeedsAChoice(String purpose, String value) {
        String top = "/twice-" + value;
        put(top + "/limit", "500");
        client.raw()
                .delete(top + "/limit")
                .then(client.at(top + "/limit").put("10"))
                .then(client.raw().delete(top + "/limit"))
                .then(client.raw().delete(top))
                .block(SOON);

        String choices = run(1, "revert " + top + " --undelete --yes");
        run(1, "get " + top);
        run(0, choice(choices, purpose));

        assertThat(get(top + "/limit")).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({"retried, 10, false", "guarded, 500, true"})
    void aSessionsFirstAttemptIsOfferedAlthoughAllItsZnodesWereDeletedAgain(String name, String again, boolean acl) {
        String top = "/" + name;
        List.of("/a", "/b").forEach(child -> put(top + child, "500"));
        if (acl) {
            run(0, "setacl " + top + "/a auth::cdrwa,world:anyone:d");
        }
        client.raw().delete(top + "/a").block(SOON);
        put(top + "/a", again);
        client.raw().deleteSubtree(top).blockLast(SOON);

        String choices = run(1, "revert " + top + " --undelete --yes");
        assertThat(choices).containsSubsequence(FIRST, "3 znodes deleted", EARLIER);
        run(0, choice(choices, EARLIER));

        assertThat(get(top + "/a")).isEqualTo("500");
        assertThat(run(0, "getacl " + top + "/a").contains("anyone:cdrwa")).isEqualTo(!acl);
    }

    /** The earlier znode may be an old deployment, or the setting that a default has replaced. */
    @ParameterizedTest
    @CsvSource({
        "/pid, /pid, /pid, /pid",
        "/deploy/limit, /deploy, /deploy, /deploy",
        "/run/pid, /run/pid, /run/pid, /run",
        "/service/pid, /service/pid, /service, /service",
        "/site/config/limit, /site/config, /site, /site"
    })
    void aPathThatWasDeletedBeforeNeedsAChoice(String path, String routine, String accident, String top) {
        for (String value : List.of("1", "2")) {
            put(path, value);
            run(0, "delete -r " + routine);
        }
        put(path, "3");
        run(0, "delete -r " + accident);

        String choices = run(1, "revert " + top + " --undelete --yes");
        run(1, "get " + path);
        run(0, choice(choices, FIRST));
        assertThat(get(path)).isEqualTo("3");

        run(0, choice(choices, EARLIER) + " --overwrite");
        assertThat(get(path)).isEqualTo("1");
    }

    @ParameterizedTest
    @CsvSource({"/marker, /marker", "/markers/busy, /markers"})
    void aMarkerThatOneSessionKeepsCreatingAndDeletingIsOfferedWithItsLatestValue(String path, String top) {
        for (int round = 0; round < 20; round++) {
            put(path, "round " + round);
            client.raw().delete(path).block(SOON);
        }

        run(0, choice(run(1, "revert " + top + " --undelete --yes"), FIRST));

        assertThat(get(path)).isEqualTo("round 19");
    }

    @Test
    void aRedeployedDirectoryIsOfferedWithItsLatestZnodesAlthoughItExistsAgain() {
        for (String value : List.of("1", "2")) {
            put("/redeployed/config/limit", value);
            client.raw().deleteSubtree("/redeployed/config").blockLast(SOON);
        }
        client.raw().create("/redeployed/config", null).block(SOON);

        run(0, choice(run(1, "revert /redeployed --undelete --yes"), FIRST));

        assertThat(get("/redeployed/config/limit")).isEqualTo("2");
    }

    @Test
    void aMistypedOnlyIsLeftOut() {
        put("/typo/same", "good");
        long good = put("/typo/limit", "good");
        put("/typo/limit", "bad");

        assertThat(run(1, "revert /typo --yes --only /typo/limt --to " + good)).contains("/typo/limt", "spelling");
        run(0, "revert /typo --yes --only /typo/same --to " + good);
        run(1, "revert /typo --yes --only /typo/limit --only /typo/no/such --to " + good);
        assertThat(get("/typo/limit")).isEqualTo("good");

        run(0, "delete /typo/limit");
        assertThat(run(1, "revert /typo --undelete --yes --only /typo/limt")).contains("/typo/limt", "spelling");
        run(0, "revert /typo --undelete --yes --only /typo/limit");
        run(0, "revert /typo --undelete --yes --only /typo/limit");
    }

    @Test
    void aNewDirectoryWhoseChildrenAreNotNamedIsLeftOut() {
        long good = put("/grown", "");
        put("/grown/new/child", "");

        assertThat(run(1, "revert /grown --yes --only /grown/new --to " + good)).contains("not selected");

        run(0, "revert /grown --yes --only /grown/new --only /grown/new/child --to " + good);
        assertThat(peer.children("/grown")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nullAndEmptyDataAreNoConflict(boolean wasNull) {
        String top = "/blank-" + wasNull;
        byte[] then = wasNull ? null : new byte[0];
        client.raw().create(top, then).block(SOON);
        put(top + "/limit", "500");
        run(0, "delete -r " + top);
        client.raw().create(top, wasNull ? new byte[0] : null).block(SOON);

        assertThat(run(0, "revert " + top + " --undelete --yes")).doesNotContain("other data", "WARNING");

        assertThat(client.raw().get(top).block(SOON).data()).isEqualTo(then);
    }

    @Test
    void aNameThatComesAndGoesNeedsNoChoiceIfTheAnswerIsTheSame() {
        for (int round = 0; round < 3; round++) {
            put("/routine/flag", "on");
            run(0, "delete -r /routine");
        }
        run(0, "revert /routine --undelete --yes");

        for (int round = 0; round < 3; round++) {
            put("/beside/lock", "owner " + round);
            client.raw().delete("/beside/lock").block(SOON);
        }
        put("/beside/lock", "held");
        put("/beside/limit", "500");
        run(0, "delete /beside/limit");
        run(0, "revert /beside --undelete --yes");

        assertThat(List.of(get("/routine/flag"), get("/beside/limit"))).containsExactly("on", "500");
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
                .create(CreateSpec.of("/leases/long").timeToLive(Duration.ofDays(1)))
                .block(SOON);
        Zxid both = client.raw()
                .create(CreateSpec.of("/leases/short").timeToLive(Duration.ofMillis(1)))
                .block(SOON)
                .zxid();
        await().until(() -> peer.children("/leases").size() == 1);
        run(0, "delete /leases/long");

        assertThat(run(0, "revert /leases --yes --to " + both.value()))
                .contains("/leases/short: its TTL had expired", "their TTL again: /leases/short\n")
                .doesNotContain("/leases/long:");
    }
}
