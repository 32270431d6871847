package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A usage error is reported in one line, before any request is sent. These tests run without a peer. */
class UsageIT {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `` | Missing required subcommand (see fluxkeeper --help)
            get | Missing required parameter: 'PATH' (see fluxkeeper get --help)
            set /a | Missing required parameter: 'DATA', or --file FILE (see fluxkeeper set --help)
            multi | Missing required parameter: 'JSON', or --file FILE (see fluxkeeper multi --help)
            multi {"operations":[{"op":"create","path":"a"}]} | JSON: operations[0]: a path must start with /: "a" (see fluxkeeper multi --help)
            multi {"operations":[{"op":"delete","path":"/a"}] | JSON: the data is not valid JSON at line 1, column 44 (see fluxkeeper multi --help)
            multi {"operations":[{"op":"create","path":"/a","mode":"EPHEMERAL"}]} | JSON: an ephemeral znode would be deleted when this command exits; run multi inside 'fluxkeeper shell', which keeps its session open (see fluxkeeper multi --help)
            get a | PATH: a path must start with /: "a"; did you mean /a? (see fluxkeeper get --help)
            create a | PATH: a path must start with /: "a"; did you mean /a? (see fluxkeeper create --help)
            create / | PATH: cannot create the root znode /: it always exists (see fluxkeeper create --help)
            create /a/ | PATH: a path must not end with /: "/a/"; did you mean /a? (see fluxkeeper create --help)
            lock /a | Missing required parameter: 'COMMAND' (see fluxkeeper lock --help)
            lock /a ls -l | there is no option -l; to pass this option to your program, put -- before the program's name (see fluxkeeper lock --help)
            lead /a mkdir -p x | there is no option -p; to pass this option to your program, put -- before the program's name (see fluxkeeper lead --help)
            watch /a ls -l | there is no option -l; to pass this option to your program, put -- before the program's name (see fluxkeeper watch --help)
            get /a\uD83D\uDE00 | PATH: character U+1F600 at index 2 is not allowed in a path (see fluxkeeper get --help)
            create --ttl 99999d /a | --ttl: a TTL must be at most 12725d, not '99999d' (see fluxkeeper create --help)
            put /a | Missing required parameter: 'DATA', or --file FILE (see fluxkeeper put --help)
            completion fish | the shell must be bash or zsh, not 'fish' (see fluxkeeper completion --help)
            lock a -- true | PATH: a path must start with /: "a"; did you mean /a? (see fluxkeeper lock --help)
            lock -n -w 1s /a -- true | --try, --wait=TIME are mutually exclusive (specify only one) (see fluxkeeper lock --help)
            delete /a/ | PATH: a path must not end with /: "/a/"; did you mean /a? (see fluxkeeper delete --help)
            put --ttl 1d /a x | there is no option --ttl; use the create command (see fluxkeeper put --help)
            get --bad /a | there is no option --bad (see fluxkeeper get --help)
            get /a /b | unexpected extra argument '/b' (see fluxkeeper get --help)
            fetch /a | there is no command 'fetch' (see fluxkeeper --help)
            crate /a | there is no command 'crate'; did you mean create? (see fluxkeeper --help)
            SET /a x | there is no command 'SET'; did you mean set? (see fluxkeeper --help)
            deleteall /a | there is no command 'deleteall'; did you mean delete --recursive? (see fluxkeeper --help)
            import no-such.jsonl | no-such.jsonl cannot be read: no such file or directory (see fluxkeeper import --help)
            --json backup | the command 'backup' must be the first argument, as in 'fluxkeeper backup --help' (see fluxkeeper --help)
            --json server | the command 'server' must be the first argument, as in 'fluxkeeper server --help' (see fluxkeeper --help)
            help crate | there is no command 'crate'; did you mean create? (see fluxkeeper --help)
            get --stale /a        | there is no option --stale; use --allow-stale, with get, ls or stat (see fluxkeeper get --help)
            get --linearisable /a | there is no option --linearisable; did you mean --linearizable? (see fluxkeeper get --help)
            -server h:1 get /a | there is no option -server; use -c HOST:PORT (see fluxkeeper --help)
            -h 10.0.0.3 -p 7400 get /a | -h prints the help; to connect to a peer, use -c 10.0.0.3:7400 (see fluxkeeper --help)
            get /a -h 10.0.0.3 -p 7400 | -h prints the help; to connect to a peer, use -c 10.0.0.3:7400 (see fluxkeeper --help)
            -c a:1, b:2 get /a | there is no command 'b:2'; separate addresses with commas and no spaces (see fluxkeeper --help)
            -c tcp://a:1 get /a | --connect: an address must be HOST:PORT, without a protocol (see fluxkeeper --help)
            ls -s /a | there is no option -s; use the stat command (see fluxkeeper ls --help)
            get -w /a | there is no option -w; use the watch command (see fluxkeeper get --help)
            set /a --file ~/no-such-file | --file: there is no file ~/no-such-file; shells expand ~ only at the start of a word: --file ~/... (see fluxkeeper set --help)
            set /a two words | unexpected extra argument 'words'; quote data that contains spaces (see fluxkeeper set --help)
            set /a -text | there is no option -text; to store this text as data, put -- before it: -- -text (see fluxkeeper set --help)
            set /a x --file y | give either DATA or --file, not both (see fluxkeeper set --help)
            set /a --file no-such-file | --file: there is no file no-such-file (see fluxkeeper set --help)
            set /a --file / | --file: / is a directory (see fluxkeeper set --help)
            get --raw --json /a | --raw cannot be combined with --json or --stat (see fluxkeeper get --help)
            delete -r / | --recursive: / belongs to the service and cannot be deleted (see fluxkeeper delete --help)
            delete -r /zookeeper | --recursive: /zookeeper belongs to the service and cannot be deleted (see fluxkeeper delete --help)
            delete -r --version 1 /a | --version=N, --recursive are mutually exclusive (specify only one) (see fluxkeeper delete --help)
            get /gr\uFFFDn | PATH: the argument has bytes that are invalid in this locale (UTF-8); use UTF-8 text and LC_ALL=C.UTF-8 (see fluxkeeper get --help)
            get C:/Git/a | PATH: a path must start with /: "C:/Git/a"; if this shell rewrites paths, set MSYS_NO_PATHCONV=1 (see fluxkeeper get --help)
            set --version x /a b | --version: a version must be a whole number, or -1 for any, not 'x' (see fluxkeeper set --help)
            delete --version 1.5 /a | --version: a version must be a whole number, or -1 for any, not '1.5' (see fluxkeeper delete --help)
            watch --count 0 /a | --count: a count must be 1 or more, not '0' (see fluxkeeper watch --help)
            observe --depth x /a | --depth: a depth must be 0 or more, not 'x' (see fluxkeeper observe --help)
            watch --from 4-17 /a | --from: a zxid must be EPOCH:COUNTER, such as 4:17, or a number, not '4-17' (see fluxkeeper watch --help)
            watch --from 99999999:1 /a | --from: a zxid's epoch must be between 0 and 8388607, not 99999999 (see fluxkeeper watch --help)
            watch --from 9999999999999999999 /a | --from: a zxid must fit in 63 bits; '9999999999999999999' is too large (see fluxkeeper watch --help)
            watch --children --subtree /a | --children, --subtree are mutually exclusive (specify only one) (see fluxkeeper watch --help)
            ls -R --pinned /a | --recursive, --pinned are mutually exclusive (specify only one) (see fluxkeeper ls --help)
            --timeout 10 get /a | --timeout: a duration must have a unit: 10s for seconds, 10ms for milliseconds (see fluxkeeper --help)
            --timeout soon get /a | --timeout: a duration must be a number with a unit, such as 500ms, 10s or 2m, not 'soon' (see fluxkeeper --help)
            --timeout 1441m get /a | --timeout: a duration must be at most 24h, not '1441m' (see fluxkeeper --help)
            set /a x\uFFFDy | DATA: the argument has bytes that are invalid in this locale (UTF-8); use UTF-8 text and LC_ALL=C.UTF-8 (see fluxkeeper set --help)
            --timeout 0s get /a | --timeout: a duration must be longer than zero, not '0s' (see fluxkeeper --help)
            -c localhost get /a | --connect: an address must be HOST:PORT, not "localhost" (see fluxkeeper --help)
            -c , get /a | --connect: addresses must not be empty (see fluxkeeper --help)
            -c a:1,a:1 get /a | --connect: addresses must not contain duplicates (see fluxkeeper --help)
            -c a:1,a:x get /a | --connect: the port is missing or not a number in "a:x" (see fluxkeeper --help)
            """)
    void aWrongCommandLineIsRefusedInOneLine(String line, String message) {
        CliResult run = CliResult.of(line.isEmpty() ? new String[0] : line.split(" "));

        assertThat(run.err()).isEqualTo("fluxkeeper: " + message + System.lineSeparator());
        assertThat(run.out()).isEmpty();
        assertThat(run.code()).isEqualTo(Cli.USAGE);
    }

    @Test
    void theHelpNamesEveryCommandAndTheExitCodes() {
        CliResult run = CliResult.of("--help");

        assertThat(run.code()).isEqualTo(Cli.OK);
        assertThat(run.err()).isEmpty();
        assertThat(run.out())
                .contains("Usage: fluxkeeper")
                .contains(
                        "create",
                        "get",
                        "set",
                        "delete",
                        "multi",
                        "ls",
                        "stat",
                        "watch",
                        "observe",
                        "lock",
                        "lead",
                        "status",
                        "settings",
                        "shell")
                .contains("-c, --connect=HOST:PORT[,...]")
                .contains("127.0.0.1:7400")
                .contains("0 success, 1 rejected by the service, 2 usage error,", "3 no peer reachable");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create",
                "get",
                "set",
                "delete",
                "multi",
                "ls",
                "stat",
                "count",
                "biggest",
                "top",
                "put",
                "tree",
                "history",
                "completion",
                "watch",
                "observe",
                "lock",
                "lead",
                "status",
                "settings",
                "shell",
                "help",
                "version"
            })
    void eachCommandHasHelpThatFitsEightyColumns(String command) {
        CliResult run = CliResult.of(command, "--help");

        assertThat(run.code()).isEqualTo(Cli.OK);
        assertThat(run.out()).startsWith("Usage: fluxkeeper " + command);
        assertThat(run.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    }

    @Test
    void theVersionIsPrinted() {
        assertThat(CliResult.of("--version").out()).startsWith("fluxkeeper ");
        assertThat(CliResult.of("version")).isEqualTo(CliResult.of("--version"));
    }

    @Test
    void helpIsAlsoASubcommand() {
        assertThat(CliResult.of("help")).isEqualTo(CliResult.of("--help")).isEqualTo(CliResult.of("-h"));
        assertThat(CliResult.of("help", "get")).isEqualTo(CliResult.of("get", "--help"));
    }

    @ParameterizedTest
    @CsvSource({
        "500ms, 500",
        "10s, 10000",
        "2m, 120000",
        "5sec, 5000",
        "5 seconds, 5000",
        "1.5s, 1500",
        "1h, 3600000",
        "1d, 86400000",
        "3S, 3000",
        "PT10S, 10000",
        "1min, 60000",
        "20msec, 20"
    })
    void parsesHumanReadableDurations(String text, long millis) {
        assertThat(new Arguments.TimeConverter().convert(text)).hasMillis(millis);
    }

    @Test
    void statusPrintsALineForEachUnreachableAddress() {
        CliResult run = CliResult.of("-c", RefusingPorts.address(1) + "," + RefusingPorts.address(2), "status");

        assertThat(run.code()).isEqualTo(Cli.NOT_REACHABLE);
        assertThat(run.lines()).hasSize(3);
        assertThat(run.lines().get(1)).matches(RefusingPorts.address(1) + " +(- +){7}connection refused");
        assertThat(run.lines().get(2)).matches(RefusingPorts.address(2) + " +(- +){7}connection refused");
    }

    @Test
    void unreachableServerExitsWithCodeThree() {
        CliResult run = CliResult.of("-c", RefusingPorts.address(1), "--timeout", "300ms", "get", "/a");

        assertThat(run.code()).isEqualTo(Cli.NOT_REACHABLE);
        assertThat(run.out()).isEmpty();
        assertThat(run.err())
                .isEqualTo("fluxkeeper: no peer of [" + RefusingPorts.address(1)
                        + "] was reached within 300 ms; last error: connection refused\n");
    }

    @Test
    void globalOptionsMayFollowTheCommand() {
        CliResult run = CliResult.of("get", "/a", "--json", "--timeout", "300ms", "-c", RefusingPorts.address(1));

        assertThat(run.code()).isEqualTo(Cli.NOT_REACHABLE);
    }

    @Test
    void everyCommandOfAShellLineIsCompleted() {
        RootCommand root = new RootCommand(CliResult.console());

        assertThat(new ShellCompleter(root).suggest(new ShellLine(root), List.of(), ""))
                .contains("exit", "help")
                .containsAll(Cli.commandLine(new ShellLine(root), root.console())
                        .getSubcommands()
                        .keySet())
                .isSorted();
    }

    @Test
    void lockedKeyStoreNamesThePasswordVariables(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("client.p12");
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("key", new SecretKeySpec(new byte[16], "AES"), "secret".toCharArray(), null);
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "secret".toCharArray());
        }

        CliResult run;
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            run = CliResult.of("-c", "127.0.0.1:" + peer.getLocalPort(), "--cert", file.toString(), "get", "/a");
        }

        assertThat(run.err())
                .contains("password is missing", "FLUXKEEPER_KEY_PASSWORD")
                .doesNotContain("--connect");
        assertThat(run.code()).isEqualTo(Cli.USAGE);
    }

    @Test
    void theHelpGroupsTheCommandsByTask() {
        CliResult help = CliResult.of("--help");

        assertThat(help.out())
                .containsSubsequence("\nUndo:\n", "  revert ", "\nRun an ensemble:\n", "  server ")
                .doesNotContain("addauth");
        assertThat(help.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    }

    @ParameterizedTest
    @CsvSource({"diff /a --to never, --at", "diff --to=never /a, --at", "revert /a --at never, --to"})
    void diffAndRevertAcceptEachOthersOption(String line, String own) {
        assertThat(CliResult.of(line.split(" ")).err()).startsWith("fluxkeeper: " + own + ": ");
    }
}
