package io.fluxkeeper.server.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.ZnodeHistory;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.operator.CommandLines.Run;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Writing, browsing and restoring values with the command line and its shell. */
@Tag("slow")
class EverydayCommandsTest {
    @RegisterExtension
    static final FluxkeeperExtension PEER = FluxkeeperExtension.peers(1);

    private static CommandLines cli;

    @BeforeAll
    static void connect() {
        cli = new CommandLines(PEER.ensemble().addresses());
    }

    private static String zxidOf(Run json) throws IOException {
        assertThat(json.code()).as(json.err()).isZero();
        return new ObjectMapper().readTree(json.out()).get("zxid").asText();
    }

    @Test
    void putCreatesWithParentsOrSets() {
        assertThat(cli.run("put", "/put/a", "one").lines()).containsExactly("version 0");
        assertThat(cli.run("put", "/put/a", "two").lines()).containsExactly("version 1");
        assertThat(cli.run("get", "/put/a").lines()).containsExactly("two");
    }

    @Test
    void aPipedNewlineIsReportedOrStripped() {
        assertThat(cli.withInput("5\n", "create", "/echo", "-").err()).contains("--strip-newline");
        assertThat(cli.run("get", "--raw", "/echo").out()).isEqualTo("5\n");
        assertThat(cli.withInput("a\nb\n", "set", "/echo", "-").err()).doesNotContain("newline");
        assertThat(cli.withInput("6 \r\n", "put", "-n", "/echo", "-").err()).doesNotContain("newline");
        assertThat(cli.run("get", "--raw", "/echo").out()).isEqualTo("6 ");
    }

    @Test
    void aTtlMayLastDays() {
        assertThat(cli.run("create", "--ttl", "30d", "/month").code()).isZero();
    }

    @Test
    void treeDrawsTheReadableZnodes() {
        cli.run("create", "-p", "/tree/a/x", "1\n2");
        cli.run("create", "-p", "/tree/b/y");
        assertThat(cli.run("tree", "--data", "/tree").lines())
                .containsExactly("/tree", "├── a", "│   └── x = \"1\\n2\"", "└── b", "    └── y");
        assertThat(cli.run("tree", "--depth", "1", "/tree").lines()).containsExactly("/tree", "├── a", "└── b");
        assertThat(cli.run("--json", "tree", "--depth", "0", "/tree").lines())
                .singleElement()
                .asString()
                .startsWith("{\"path\":\"/tree\",\"stat\":{");
        assertThat(cli.run("tree", "/no-tree").err()).contains("NO_NODE");

        cli.run("setacl", "--only", "/tree/a", "world:anyone:w");
        Run partial = cli.run("tree", "/tree");
        assertThat(partial.lines()).containsExactly("/tree", "├── a (not readable)", "└── b", "    └── y");
        assertThat(partial.code()).isEqualTo(1);
    }

    @Test
    void deletingAParentSuggestsTheRecursiveOption() {
        cli.run("create", "-p", "/parent/child");
        assertThat(cli.run("delete", "/parent").err()).contains("NOT_EMPTY", "use -r");
    }

    @Test
    void aQuotaBelowTheUsageIsSetWithAWarning() {
        cli.run("create", "-p", "/quota/child", "12345");
        Run run = cli.run("quota", "--znodes", "2", "--bytes", "4", "/quota");
        assertThat(run.code()).isZero();
        assertThat(run.err())
                .contains("/quota already has 5 bytes, above its limit of 4")
                .doesNotContain("znodes");
    }

    @Test
    void theShellRunsEveryCommandOrSaysWhyNot() {
        List<String> commands = cli.run("--help").lines().stream()
                .filter(line -> line.matches("  [a-z]+  .*"))
                .map(line -> line.strip().split(" ", 2)[0])
                .toList();
        assertThat(commands).contains("export", "lock", "cp");
        for (String command : commands) {
            Run run = cli.withInput("help " + command, "shell");
            assertThat(run.out() + run.err())
                    .as(command)
                    .containsAnyOf("Usage:", "not available in the shell, because");
        }
        Run run = cli.withInput(
                "create /s x\ncp /s /s2\ncp --to " + cli.address()
                        + " /s2 /s3\nexport /s3\nlock -s /l -- true\nbackup --help",
                "shell",
                "--keep-going");
        assertThat(run.lines()).endsWith("{\"path\":\"/s3\",\"data\":\"x\",\"acl\":\"world:anyone:cdrwa\"}");
        assertThat(run.err())
                .contains("'lock' is not available in the shell", "'backup' is not available in the shell");
    }

    private static List<String> completions(String typed) {
        return cli.withInput("fluxkeeper --timeout 1m -c " + cli.address() + " " + typed, "completion", "--suggest")
                .lines();
    }

    @Test
    void completionOffersCommandsOptionsAndPaths() {
        cli.run("create", "-p", "/tab/one two");
        assertThat(completions("hist")).containsExactly("ory");
        assertThat(completions("get --ra")).containsExactly("w");
        assertThat(completions("get /tab/")).containsExactly("one two");
        assertThat(completions("get /tab/one\\ t")).containsExactly("wo");
        assertThat(completions("set /a --file /ta")).as("a local file").isEmpty();
        assertThat(completions("import /ta")).as("a local file").isEmpty();
        assertThat(completions("get //")).isEmpty();
    }

    @Test
    void bashQuotesTheSuggestedNames() throws Exception {
        String script = cli.run("completion", "bash").out() + """
                fluxkeeper() { printf '%s\\n' '' ' $b'; }
                compopt() { :; }
                COMP_WORDS=(fluxkeeper get /a) COMP_LINE='fluxkeeper get /a' COMP_POINT=17
                _fluxkeeper fluxkeeper /a get
                printf '%s\\n' "${COMPREPLY[@]}"
                """;
        assertThat(Launcher.command("bash", "-c", script).run().output().lines())
                .containsExactly("/a", "/a\\ \\$b");
    }

    @Test
    void zshAsksForTheTypedPathAndKeepsTheNamesAsText() throws Exception {
        String script = "compdef() { : }\n" + cli.run("completion", "zsh").out() + """
                fluxkeeper() { [[ $(cat) == 'fluxkeeper get /a\\ b' ]] && print -rl -- '' ' $c' }
                compadd() { print -rl -- "${@:4}" }
                words=(fluxkeeper get '/a\\ b') CURRENT=3 PREFIX='/a\\ b'
                _fluxkeeper
                """;
        assertThat(Launcher.command("zsh", "-fc", script).run().output().lines())
                .containsExactly("/a b", "/a b $c");
    }

    @Test
    void anEarlierValueIsFoundAndRead() throws IOException {
        String before = zxidOf(cli.run("--json", "create", "/app"));
        String good = zxidOf(cli.run("--json", "create", "/app/rate", "good"));
        String bad = zxidOf(cli.run("--json", "set", "/app/rate", "bad"));
        String deleted = zxidOf(cli.run("--json", "delete", "/app/rate"));

        assertThat(cli.run("history", "/app/rate").out())
                .containsSubsequence(deleted, "DELETED", bad, "\"bad\"", good, "CREATED", "\"good\"");
        Run two = cli.run("--json", "history", "--count", "2", "/app/rate");
        assertThat(two.lines()).hasSize(2);
        String next = two.err()
                .substring(two.err().indexOf("--at ") + "--at ".length())
                .strip();
        assertThat(cli.run("--json", "history", "--at", next, "/app/rate").lines())
                .singleElement()
                .asString()
                .contains("\"data\":\"good\"");
        assertThat(new CommandLines(cli.address() + "/app")
                        .run("get", "--at", good, "/rate")
                        .lines())
                .containsExactly("good");
        assertThat(cli.run("get", "--at", deleted, "/app/rate").err()).contains("NO_NODE");
        assertThat(cli.run("get", "--at", before, "/app/rate").err())
                .contains("did not exist then, or", "history begins");
        assertThat(cli.run("get", "--at", "999:1", "/app/rate").err()).contains("in the future");
        assertThat(cli.run("history", "/never").code()).isEqualTo(1);
    }

    @Test
    void theJavaClientUndoesAWrite() {
        ZnodeHandle limit = PEER.client().at("/undo");
        cli.run("put", "/undo", "good");
        cli.run("delete", "/undo");

        List<ZnodeHistory.Revision> revisions = limit.history().block().revisions();
        assertThat(limit.getAt(revisions.get(0).zxid()).block()).isNull();
        assertThat(limit.getAt(revisions.get(1).zxid())
                        .flatMap(old -> limit.put(old.data()))
                        .then(limit.text())
                        .block())
                .isEqualTo("good");
        assertThatThrownBy(limit.history(null, 0)::block).isInstanceOf(BadRequestException.class);
    }

    @Test
    void aLargeEarlierValueIsListedShortAndReadWhole() throws IOException {
        String large = IntStream.range(0, 120_000).mapToObj(Integer::toString).collect(Collectors.joining(","));
        String zxid = zxidOf(cli.withInput(large, "--json", "create", "/large", "-"));
        cli.withInput("€".repeat(300_000), "set", "/large", "-");

        assertThat(cli.run("history", "/large").out())
                .contains("\"0,1,2,", "\"€€€")
                .hasSizeLessThan(1_000);
        assertThat(cli.run("get", "--raw", "--at", zxid, "/large").out().equals(large))
                .isTrue();
    }
}
