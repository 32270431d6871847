package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperAdmin;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** The commands that read, revert and purge the past, and {@code setacl -R}. */
@Tag("slow")
class UndoCommandsTest {
    private static final String ANNA = "--auth=anna:secret";
    private static final String OWN = "auth::cdrwa";

    @TempDir
    private static Path data;

    private static SinglePeerEnsemble peer;
    private static FluxkeeperClient client;
    private static CommandLines cli;
    private static String operator;

    @BeforeAll
    static void start() {
        peer = new SinglePeerEnsemble(data);
        client = peer.lastingClient();
        cli = new CommandLines(peer.server().clientAddress().toString());
        operator = "--token-file=" + data.resolve("operator.token");
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    private static String put(String path, String text) {
        return client.at(path).put(text).block(SOON).mzxid().toString();
    }

    private static Run ok(String... words) {
        Run run = cli.run(words);
        assertThat(run.code()).as(run.err()).isZero();
        return run;
    }

    private static Run fails(int code, String error, String... words) {
        Run run = cli.run(words);
        assertThat(run.err()).contains(error);
        assertThat(run.code()).isEqualTo(code);
        return run;
    }

    private static String find(String regex, String text) {
        Matcher matcher = Pattern.compile(regex).matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return matcher.group(1);
    }

    /** Runs a printed command in the shell, which has Bash's quoting. */
    private static Run paste(String purpose, String output, String more) {
        return cli.withInput(find(purpose + ", run: fluxkeeper -c \\S+ (.*)", output) + more, "shell");
    }

    private static String fill(String parent, int count) {
        put(parent, "");
        return Flux.range(0, count)
                .<Operation>map(i -> new Operation.Create(parent + "/" + i, null, CreateMode.PERSISTENT, null))
                .buffer(1_000)
                .concatMap(client.raw()::multi)
                .blockLast(SOON)
                .zxid()
                .toString();
    }

    @Test
    void listingsOfThePastEqualThoseOfThatTime() {
        put("/list/a/deep/er", "1");
        put("/list/a-b", "2");
        String then = put("/list/c/d", "3");
        List<String> commands =
                List.of("ls", "ls --pinned", "ls --after a", "ls -R", "ls -R --after a", "tree --data", "tree -L 1");
        List<String> original = commands.stream()
                .map(command -> ok((command + " /list").split(" ", -1)).out())
                .toList();
        ok("delete", "-r", "/list");
        put("/list/new", "4");

        assertThat(commands.stream()
                        .map(command -> ok((command + " /list --at " + then).split(" ", -1))
                                .out()))
                .containsExactlyElementsOf(original);
        assertThat(ok("ls", "-l", "--at", then, "/list").out()).contains("\t0\t1\t-\ta-b");
        assertThat(ok("--json", "tree", "--at", then, "/list").out())
                .contains("mzxid")
                .doesNotContain("numChildren");
        fails(1, "did not exist", "ls", "--at", then, "/list/new");
        fails(2, "--allow-stale", "ls", "--at", then, "--allow-stale", "/list");
        fails(2, "give 14:05:00 for the time", "tree", "--at", "14:05", "/list");
    }

    @Test
    void exportsAndCopiesOfThePastKeepDataAclsAndCounters() {
        fill("/source", 1_100);
        ok("delete", "/source/7");
        ok(ANNA, "setacl", "/source/8", OWN);
        String then = put("/source/9", "nine");
        String original = ok(ANNA, "export", "--strict", "/source").out();
        ok(ANNA, "delete", "-r", "/source");

        ok(ANNA, "cp", "-r", "--acl", "--at", then, "/source", "/copy");
        assertThat(ok(ANNA, "export", "--strict", "/copy").out().replace("/copy", "/source"))
                .isEqualTo(original);
        assertThat(ok("export", "--partial", "--at", then, "/source").err()).contains("NO_AUTH: /source/8");
        assertThat(fails(1, "nothing was exported", "export", "--strict", "--at", then, "/source")
                        .out())
                .isEmpty();
        fails(1, "you may not read /source/8", "cp", "-r", "--at", then, "/source", "/partial");
        fails(1, "NO_NODE", "get", "/partial");
        fails(1, "NO_AUTH", "ls", "-R", "--at", then, "/source");
        fails(1, "unreadable znodes: 1", "tree", "--at", then, "/source");
        fails(1, "/source/8", "diff", "--at", then, "/source");
        Run imported = cli.withInput(
                ok(ANNA, "export", "--strict", "--at", then, "/source").out(), ANNA, "import", "-");
        assertThat(imported.code()).as(imported.err()).isZero();
        assertThat(ok(ANNA, "export", "--strict", "/source").out()).isEqualTo(original);
    }

    @Test
    void aValueThatIsNotKeptIsNeverLeftOutSilently() {
        fill("/hot", 500);
        String then = await().pollDelay(Duration.ZERO)
                .until(
                        UndoCommandsTest::overwriteHotZnodesTwice,
                        zxid -> client.asOf(zxid)
                                        .entries("/hot/0", 0, false)
                                        .blockLast(SOON)
                                        .status()
                                == PastEntry.Status.NOT_KEPT)
                .toString();

        assertThat(fails(1, "is not kept", "export", "--at", then, "/hot").out())
                .isEmpty();
        fails(1, "is not kept", "cp", "-r", "--at", then, "/hot", "/cold");
        fails(1, "NO_NODE", "get", "/cold");
        assertThat(fails(1, "is not kept", "tree", "--at", then, "/hot").out()).contains("0 (value not kept)");
        fails(1, "is not kept", "ls", "-l", "--at", then, "/hot");
        fails(1, "is not kept", "diff", "--at", then, "/hot");
        fails(1, "is not kept", "revert", "--to", then, "/hot", "--yes");
        assertThat(ok("ls", "--at", then, "/hot").lines()).hasSize(500);
    }

    /** Returns the zxid of the first write, whose values last only briefly. */
    private static Zxid overwriteHotZnodesTwice() {
        List<Operation> sets = IntStream.range(0, 500)
                .<Operation>mapToObj(
                        i -> new Operation.SetData(ZnodePath.of("/hot/" + i), new byte[100], Operation.ANY_VERSION))
                .toList();
        Zxid first = client.raw().multi(sets).block(SOON).zxid();
        client.raw().multi(sets).block(SOON);
        return first;
    }

    @Test
    void diffShowsWhatDiffersInLongValuesAndEscapesIt() {
        put("/diff/long", "x".repeat(500) + "old");
        put("/diff/acl", "");
        put("/diff/kind", "");
        String then = put("/diff/gone", "\u001b[2J");
        assertThat(ok("diff", "/diff", "--at", then).out()).isEmpty();
        put("/diff/long", "x".repeat(500) + "new");
        ok("setacl", "/diff/acl", "world:anyone:r");
        ok("delete", "/diff/gone");
        ok("delete", "/diff/kind");
        client.raw().create("/diff/kind", new byte[0], CreateMode.CONTAINER).block(SOON);
        client.raw().create("/diff/new", new byte[] {-1, -2}).block(SOON);

        String context = "...\"" + "x".repeat(30);
        assertThat(ok("diff", "/diff", "--at", then).lines())
                .containsExactly(
                        "changed /diff/acl",
                        "  acl: world:anyone:cdrwa -> world:anyone:r",
                        "deleted /diff/gone = (4 bytes, binary)",
                        "changed /diff/kind",
                        "  kind: persistent -> container",
                        "changed /diff/long",
                        "  data: " + context + "old\" -> " + context + "new\"",
                        "added   /diff/new = (2 bytes, binary)");
        assertThat(ok("--json", "diff", "/diff/new", "--at", then).out())
                .contains("\"old\":null", "\"dataBase64\":\"//4=\"");
        fails(1, "did not exist then", "diff", "/typo", "--at", then);
    }

    @Test
    void aRevertNeedsTheCodeOfItsPlanAndCanBeUndone() {
        String top = "/it's $here";
        String then = put(top + "/rate", "good");
        put(top + "/rate", "bad");

        ok("revert", top, "--to", then, "--dry-run");
        Run outdated = fails(1, "nothing was reverted yet", "revert", top, "--to", then);
        assertThat(outdated.out())
                .contains("update  " + top + "/rate (data)", "1 to update, in one atomic transaction");
        put(top + "/rate", "worse");
        Run refused = paste("plan", outdated.err(), "");
        assertThat(refused.err()).contains("the plan has changed");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(ok("get", top + "/rate").lines()).containsExactly("worse");

        assertThat(paste("plan", cli.run("revert", top, "--to", then).err(), "").code())
                .isZero();
        assertThat(ok("get", top + "/rate").lines()).containsExactly("good");
        assertThat(ok("revert", top, "--to", then).out()).startsWith("Nothing to revert");
        put(top + "/rate", "again");
        assertThat(paste("undo this", ok("revert", top, "--to", then, "-y").out(), " --yes")
                        .code())
                .isZero();
        assertThat(ok("get", top + "/rate").lines()).containsExactly("again");
    }

    @Test
    void aPreviewIsBoundedWarnsAndNamesAnAbsolutePoint() {
        String before = put("/before-young", "");
        fill("/young", 30);

        Run preview = ok(ANNA, "revert", "/young", "--to", before, "--dry-run");

        assertThat(preview.out()).contains("and 11 more", "31 to delete");
        assertThat(preview.err())
                .contains("WARNING: /young did not exist", "your --auth option")
                .doesNotContain("secret");
        assertThat(ok("revert", "/young", "--to", before, "--dry-run", "--all").lines())
                .hasSize(33);
        assertThat(ok("--json", "revert", "/young", "--to", before, "--dry-run").lines())
                .hasSize(32)
                .last()
                .asString()
                .contains("\"delete\":31");
        assertThat(ok("revert", "/young", "--to", "0s ago").out()).doesNotContain("ago");
        fails(2, "mutually exclusive", "revert", "/young", "--to", before, "--dry-run", "--yes");
    }

    @Test
    void aRevertThatStopsHalfWayPrintsHowToFinishAndUndoIt() throws IOException {
        String then = fill("/quota/half", 1_500);
        ok("delete", "-r", "/quota/half");
        FluxkeeperAdmin admin = peer.operator().admin();
        admin.setQuota("/quota", new QuotaLimits(null, null, 1_200L, null)).block(SOON);

        Run stopped = fails(1, "stopped after 1 of 2 transactions", "revert", "/quota/half", "--to", then, "--yes");

        admin.deleteQuota("/quota").block(SOON);
        assertThat(paste("finish the revert", stopped.err(), " --yes").code()).isZero();
        assertThat(peer.children("/quota/half")).hasSize(1_500);
        assertThat(paste("undo it", stopped.err(), " --yes").code()).isZero();
        assertThat(peer.children("/quota")).isEmpty();
    }

    @Test
    void undeleteFindsThePointBeforeADeleteOfSeveralTransactions() {
        fill("/gone", 2_100);
        ok("delete", "-r", "/gone");
        Zxid last = client.at("/gone")
                .freshness(Freshness.linearizable())
                .history()
                .block(SOON)
                .revisions()
                .get(0)
                .zxid();

        assertThat(ok("revert", "/gone", "--to", Long.toString(last.value() - 1), "--dry-run")
                        .err())
                .contains("deleted 1000 znodes", "--undelete");
        fails(1, "--undelete", "revert", "/gone", "--to", Long.toString(last.value()));
        fails(1, "found no deletion", "revert", "/never", "--undelete");
        fails(2, "exactly one of", "revert", "/gone");
        ok("revert", "/gone", "--undelete", "--yes");

        assertThat(peer.children("/gone")).hasSize(2_100);
    }

    @Test
    void aRecursiveDeleteThatStopsHalfWayPrintsHowToUndoIt() {
        fill("/stopped", 1_100);
        put("/stopped/0/closed", "");
        ok(ANNA, "setacl", "--only", "/stopped/0", OWN);

        Run stopped = fails(1, "stopped after deleting 1000 znodes", "delete", "-r", "/stopped");

        ok(ANNA, "revert", "/stopped", "--to", find("to undo this, run: .* --to (\\S+)", stopped.err()), "--yes");
        assertThat(peer.children("/stopped")).hasSize(1_100);
    }

    @Test
    void anAclIsReopenedOnlyWithTheFlag() {
        put("/reopen", "old");
        ok(ANNA, "setacl", "/reopen", OWN + ",ip:10.0.0.1:r");
        String then = put("/before-reopen", "");
        ok(ANNA, "setacl", "/reopen", OWN);
        assertThat(fails(1, "--reopen", ANNA, "revert", "/reopen", "--to", then).out())
                .contains("keep    /reopen: ", "Pass --reopen");
        ok(ANNA, "setacl", "/reopen", OWN + ",world:anyone:w");

        fails(1, "use --reopen", ANNA, "revert", "/reopen", "--to", then, "--yes");
        ok(ANNA, "revert", "/reopen", "--to", then, "--yes", "--reopen");

        assertThat(ok(ANNA, "getacl", "/reopen").out()).contains("10.0.0.1");
    }

    @Test
    void thePrintedCommandUndoesARevertThatMadeAZnodeReadOnly() {
        put("/frozen", "old");
        ok("setacl", "/frozen", "world:anyone:ra");
        String then = put("/before-thaw", "");
        ok("setacl", "/frozen", "world:anyone:cdrwa");
        put("/frozen", "new");

        Run undone = paste(
                "undo this", ok("revert", "/frozen", "--to", then, "--yes").out(), " --yes");

        assertThat(undone.code()).as(undone.err()).isZero();
        assertThat(ok("get", "/frozen").lines()).containsExactly("new");
        assertThat(ok("getacl", "/frozen").out()).contains("cdrwa");
    }

    @Test
    void theReachOfAMissingPathComesWithAWarning() {
        put("/reached", "");

        assertThat(ok("history", "--reach", "/raeched").err()).contains("/raeched does not exist now");
        assertThat(ok("history", "--reach", "/reached").err()).isEmpty();
    }

    @Test
    void aPurgeErasesOnePastAndGetStillFindsTheOthers() {
        put("/kept", "old");
        String then = put("/leak/key", "hunter2");
        put("/kept", "new");
        put("/leak/key", "replaced");

        fails(2, "--yes", operator, "purge", "/leak/key");
        fails(1, "Check the spelling", operator, "purge", "/leak/kye", "--yes");
        assertThat(ok("get", "--at", then, "/leak/key").lines()).containsExactly("hunter2");
        assertThat(ok(operator, "purge", "/leak/key", "--yes").err())
                .contains("old backups", "change log is emptied", "ancestors");

        fails(1, "no readable value", "get", "--at", then, "/leak/key");
        assertThat(ok("get", "--at", then, "/kept").lines()).containsExactly("old");
        String reach = ok("history", "--reach", "/leak").out();
        assertThat(reach).contains("at or below /leak");
        assertThat(ok("history", "/leak").err()).endsWith(reach);
        assertThat(ok("get", "--at", find("back to (\\S+)", reach), "/leak/key").lines())
                .containsExactly("replaced");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/forgotten/key", "/forgotten"})
    void aPurgeFindsADeletedSecretThatHasLeftTheChangeLog(String purged) {
        put("/unrelated", "");
        String then = put("/forgotten/key", "hunter2");
        ok("delete", "-r", "/forgotten");
        ok(operator, "purge", "/unrelated", "--yes"); // empties the change log
        assertThat(ok("get", "--at", then, "/forgotten/key").lines()).containsExactly("hunter2");

        ok(operator, "purge", purged, "--yes");

        fails(1, "no readable value", "get", "--at", then, "/forgotten/key");
    }

    @Test
    void aRecursiveSetAclCannotLockItselfOutAndReportsWhatItMissed() {
        fill("/acls/wide", 150);
        put("/acls/closed/below", "");
        ok(ANNA, "setacl", "--only", "/acls/closed", OWN);

        fails(2, "mutually exclusive", "setacl", "-R", "-v", "0", "/acls", OWN);
        fails(1, "INVALID_ACL", "setacl", "-R", "/acls/wide", OWN);
        fails(1, "NO_NODE", "setacl", "-R", "/no-acls", "world:anyone:r");
        Run run =
                fails(1, "the descendants of /acls/closed were not changed", "setacl", "-R", "/acls", "ip:10.0.0.1:r");

        assertThat(run.lines()).containsExactly("152 znodes changed");
        assertThat(ok(operator, "getacl", "/acls/wide/149").out()).contains("10.0.0.1");
    }

    @Test
    void multiKnowsTheConditionUnchanged() {
        long written = Zxid.parse(put("/unchanged", "")).value();
        String script = "{\"when\":[{\"is\":\"unchanged\",\"path\":\"/unchanged\",\"mzxid\":" + written
                + ",\"aversion\":0}],\"then\":[{\"op\":\"delete\",\"path\":\"/unchanged\"}]}";

        assertThat(ok("multi", script).lines()).first().isEqualTo("then");
    }
}
