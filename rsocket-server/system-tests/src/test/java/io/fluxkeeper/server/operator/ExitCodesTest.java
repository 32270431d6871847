package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command that exits with 0 has brought about the promised state, and any other has changed nothing. */
@Tag("slow")
class ExitCodesTest {
    private static final AtomicInteger ROWS = new AtomicInteger();

    @TempDir
    private static Path directory;

    private static SinglePeerEnsemble peer;
    private static FluxkeeperClient admin;
    private static CommandLines cli;

    @BeforeAll
    static void start() throws IOException {
        peer = new SinglePeerEnsemble(directory);
        cli = new CommandLines(peer.server().clientAddress().toString());
        admin = peer.operator();
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    /**
     * Each row has a closed subtree {@code /NAME} and a user {@code NAME} with the token {@code web}, and {@code $} stands for that name. The
     * trials are: without permission, with a mistyped name, with an empty input (or else an empty last argument), as meant, and once more. A
     * {@code +} in the last column says that the trial succeeds.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            create /$/new -                       | 9                          | get /$/new           | 9          | ---+-
            set /$/a -                            | 9                          | get /$/a             | 9          | ---++
            put /$/a -                            | 9                          | get /$/a             | 9          | -+-++
            edit --editor=echo~9~> /$/a           |                            | get /$/a             | 9          | ---++
            delete /$/a/b                         |                            | ls /$/a              | !b         | ---+-
            delete /$/a                           |                            |                      |            | -----
            delete -r /$/a                        |                            | ls /$                | !a         | ---+-
            multi -    | {"operations":[{"op":"delete","path":"/$/z"}]}        | ls /$                | !z         | ---+-
            multi -    | {"when":[{"is":"exists","path":"/$/z"}],"then":[{"op":"delete","path":"/$/z"}]} | ls /$ | !z | ---+-
            cp /$/a /$/new                        |                            |                      |            | -----
            cp --at=0s /$/a /$/new                |                            |                      |            | -----
            cp --only /$/a /$/new                 |                            | get /$/new           | 1          | ---+-
            cp -r /$/a /$/new                     |                            | get /$/new/b         | 2          | ---+-
            cp -r --replace /$/a /$/z             |                            | get /$/z/b           | 2          | ---++
            mv /$/a /$/new                        |                            | get /$/new/b         | 2          | ---+-
            mv /$/a /$/z                          |                            |                      |            | -----
            import --acl -                        | {"path":"/$/n","data":"9"} | get /$/n             | 9          | -+-+-
            setacl /$/z world:anyone:r            |                            | getacl /$/z          | anyone:r   | ---++
            quota --znodes=77 /$/a                |                            | quota /$/a           | 77         | ---++
            quota --soft-znodes=100 /$            |                            |                      |            | -----
            quota --delete /$                     |                            | ls /zookeeper/quota  | !$         | ---+-
            revert --yes --undelete /$/gone       |                            | get /$/gone          | 4          | ---++
            revert --undelete /$/gone             |                            |                      |            | -----
            purge /$/gone                         |                            |                      |            | -----
            purge --yes /$/gone                   |                            | history /$/gone      | purged     | ---+-
            ensemble 9=none                       |                            |                      |            | -----
            settings undoMillis=0                 |                            |                      |            | -----
            users add $-new                       | password                   | users                | $-new      | -+-+-
            users passwd $                        | password | whoami --auth=user:$:password          | user:$     | ---++
            users token $ web                     |                            |                      |            | -----
            users token $ job-$                   |                            | users                | job-$      | ---+-
            users token --replace $ job-$         |                            | users                | job-$      | ---++
            users token --remove $ web-$          |                            | users                | !web-$     | ---+-
            users remove $                        |                            | users                | !web-$     | ---+-
            shell                  | cp -r /$/a /$/no/where;delete -r /$/a     |                      |            | --+--
            """)
    void onlyASuccessChangesSomething(String command, String input, String probe, String promised, String successes) {
        String name = "row" + ROWS.incrementAndGet() + "x";
        prepare(name);
        String script = input == null ? "" : input.replace(';', '\n');
        record Trial(String name, String command, String input, boolean permitted) {}
        List<Trial> trials = List.of(
                new Trial(name, command, script, false),
                new Trial("typo" + ROWS.get(), command, script, true),
                new Trial(name, input == null ? command.replaceFirst("\\S+$", "") : command, "", true),
                new Trial(name, command, script, true),
                new Trial(name, command, script, true));

        String before = state(name);
        for (int i = 0; i < trials.size(); i++) {
            Trial trial = trials.get(i);

            Run run = run(
                    trial.command().replace("$", trial.name()),
                    trial.input().replace("$", trial.name()),
                    trial.permitted());

            assertThat(run.code() == 0).as("%s: %s", trial, run).isEqualTo(successes.charAt(i) == '+');
            String after = state(name);
            if (run.code() != 0 || probe == null) {
                assertThat(after).as("after %s", trial).isEqualTo(before);
            } else {
                String seen = output(probe.replace("$", trial.name()));
                String text = promised.replace("$", trial.name()).replace("!", "");
                assertThat(seen.contains(text)).as("%s shows %s", trial, seen).isEqualTo(!promised.startsWith("!"));
            }
            before = after;
        }
    }

    @Test
    void aLineOfAScriptInheritsNothingFromAnEarlierOne() {
        String script = """
                create -p /lines/a/b x
                create /lines/c y
                create /lines/d
                put /lines/e/f z
                --json get /lines/c
                delete -r /lines/a
                get /lines/c
                get /lines/d
                delete /lines/e
                """;

        Run run = run("shell", script, true);

        assertThat(run.err()).contains("NOT_EMPTY", "stopped at line 9");
        assertThat(run.lines()).endsWith("2 znodes deleted", "y", "");
    }

    private static void prepare(String name) {
        admin.admin().users().add(name, null).block(SOON);
        for (String token : List.of("web", "web-" + name)) {
            admin.admin().users().addToken(name, token).block(SOON);
        }
        Stream.of(
                        "create --acl=user:$:cdrwa /$",
                        "put /$/a 1",
                        "put /$/a/b 2",
                        "put /$/z 3",
                        "put /$/gone 4",
                        "delete /$/gone",
                        "quota --znodes=99 /$")
                .forEach(command -> ok(command.replace("$", name)));
    }

    /** Includes the past, and the accounts with the hashes of their tokens. */
    private static String state(String name) {
        String script = "export /$\nhistory /$/gone\ntree --data /zookeeper\nsettings".replace("$", name);
        return run("shell --keep-going", script, true).out();
    }

    /** The history of a purged znode is an error. */
    private static String output(String probe) {
        return probe.startsWith("history") ? run(probe, "", true).err() : ok(probe);
    }

    private static String ok(String command) {
        Run run = run(command, "", !command.contains("--auth"));
        assertThat(run.code()).as("%s: %s", command, run.err()).isZero();
        return run.out();
    }

    /** A tilde stands for a space within an argument. */
    private static Run run(String command, String input, boolean asOperator) {
        Stream<String> login =
                asOperator ? Stream.of("--token-file=" + directory.resolve("operator.token")) : Stream.of();
        Stream<String> words = Stream.of(command.split(" ", -1)).map(word -> word.replace('~', ' '));
        return cli.withInput(input, Stream.concat(login, words).toArray(String[]::new));
    }
}
