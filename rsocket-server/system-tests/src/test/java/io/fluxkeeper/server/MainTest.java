package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.runtime.PeerAssembly;
import io.fluxkeeper.server.runtime.PeerComponents;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MainTest {
    @TempDir
    Path directory;

    private final List<ServerConfig> played = new ArrayList<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final FakeComponents parts = new FakeComponents();

    @Test
    void exitsWithCodeZeroOnRequestedShutdown() {
        int code =
                run(() -> parts, (server, timeout, ended) -> server.stop().subscribe(), "--data", directory.toString());

        assertThat(code).isZero();
        assertThat(played).hasSize(1);
        assertThat(text(out))
                .isEqualTo("fluxkeeper (built from source) peer 1: clients at 127.0.0.1:7401, peers at 127.0.0.1:7501,"
                        + " data in " + directory + "\n");
        assertThat(text(err)).isEmpty();
    }

    @Test
    void reportsItsWebSocketAddress() {
        parts.webSocket = new HostPort("127.0.0.1", 7601);

        run(() -> parts, (server, timeout, ended) -> server.kill().subscribe(), "--websocket-port", "0");

        assertThat(text(out)).contains("clients at 127.0.0.1:7401, by WebSocket at 127.0.0.1:7601, peers at");
    }

    @Test
    void reportsTrialModeWhenStartedWithoutConfiguration() {
        run(() -> parts, (server, timeout, ended) -> server.kill().subscribe());

        assertThat(text(out))
                .contains(
                        "data in fluxkeeper-data (a single peer for development; --help says how to start an ensemble)");
    }

    @Test
    void exitsWithADistinctCodeWhenAComponentFails() {
        int code = run(
                () -> parts,
                (server, timeout, ended) -> parts.mailbox.internal(new ReplicaInput.Cancelled(1)),
                "--data",
                directory.toString());

        assertThat(code).isEqualTo(70);
        assertThat(text(err)).isEqualTo("fluxkeeper: peer 1 has stopped: fluxkeeper-replica failed: gap in history\n");
    }

    @Test
    void reportsAComponentFailureDuringShutdown() {
        parts.journal.closingFails = true;

        int code =
                run(() -> parts, (server, timeout, ended) -> server.stop().subscribe(), "--data", directory.toString());

        assertThat(code).isEqualTo(70);
        assertThat(text(err))
                .isEqualTo("fluxkeeper: peer 1 has stopped: fluxkeeper-journal failed: Input/output error\n");
    }

    @Test
    void startupFailsWhenAComponentFailsToStart() {
        parts.openFailure = new StartException("the data directory is of peer 2", new IOException());

        assertThat(run(() -> parts, (server, timeout, ended) -> {}, "--id", "1"))
                .isEqualTo(1);
        assertThat(played).isEmpty();
        assertThat(text(err)).isEqualTo("fluxkeeper: the data directory is of peer 2\n");
    }

    @Test
    void reportsErrorsInAFileReferencedByTheConfiguration() {
        parts.openFailure = new ConfigException("access.jaas: /none is not a readable file");

        assertThat(run(() -> parts, (server, timeout, ended) -> {})).isEqualTo(2);
        assertThat(text(err)).isEqualTo("fluxkeeper: access.jaas: /none is not a readable file\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\'',
            value = {
                "--id 300 | id: \"300\" is not allowed; use a whole number from 1 to 255",
                "--id 4 --ensemble 1=h:1:2,2=h:3:4 | id: \"4\" is not allowed; use one of the ensemble's peer ids, [1, 2]",
                "--ensemble 1=h:1:2 | id is not set; set it to this peer's id in the ensemble, one of [1]",
                "--id 1 --ensemble 1=h:1 | ensemble: \"1=h:1\" is not allowed; use ID=HOST:PEERPORT:CLIENTPORT for each peer, with unique ids from 1 to 255 and ports from 0 to 65535",
                "--id 1 --ensemble 1=h:1:2,2=h:2:3 | ensemble: h:2 is used twice, by peer 1 and by peer 2; use a different address for each port",
                "--client 7400 | client: \"7400\" is not allowed; use HOST:PORT with a port from 0 to 65535",
                "--client h:+40 | client: \"h:+40\" is not allowed; use HOST:PORT with a port from 0 to 65535",
                "--websocket-port 70000 | webSocketPort: \"70000\" is not allowed; use a port from 0 to 65535, or off to disable the port",
                "--found 1,9 | found: \"[1, 9]\" is not allowed; list at least 1 of the peer ids [1]",
                "--config nowhere.yaml | config: the file nowhere.yaml does not exist",
                "--frobnicate | Unknown option: '--frobnicate' (--help lists all flags)",
            })
    void refusesAWrongFlagInOneLine(String arguments, String message) {
        assertThat(run(() -> parts, (server, timeout, ended) -> {}, arguments.split(" ")))
                .isEqualTo(2);
        assertThat(text(err)).isEqualTo("fluxkeeper: " + message + "\n");
        assertThat(parts.story).isEmpty();
    }

    @Test
    void letsFlagsWinOverTheFile() throws IOException {
        Path file = directory.resolve("fluxkeeper.yaml");
        Files.writeString(file, "id: 2\ndata: /nowhere\nclient: 127.0.0.1:1\n");
        StringBuilder seen = new StringBuilder();

        run(
                () -> parts,
                (server, timeout, ended) -> {
                    seen.append(server.id()).append(' ').append(server.dataDirectory());
                    server.kill().subscribe();
                },
                "--config",
                file.toString(),
                "--data",
                directory.toString());

        assertThat(seen).hasToString("2 " + directory);
    }

    @Test
    void restoreHasItsOwnHelp() {
        assertThat(run(() -> parts, (server, timeout, ended) -> {}, "restore", "--help"))
                .isZero();
        assertThat(text(out))
                .contains("Usage: fluxkeeper server restore", "--ensemble=ENSEMBLE")
                .doesNotContain("Runs one peer");
    }

    @Test
    void printsHelpAndVersion() {
        assertThat(run(() -> parts, (server, timeout, ended) -> {}, "--help")).isZero();
        assertThat(text(out))
                .contains("--ensemble=ENSEMBLE", "clients at 127.0.0.1:7400, data in ./fluxkeeper-data", "Exit codes");
        out.reset();
        assertThat(run(() -> parts, (server, timeout, ended) -> {}, "--version"))
                .isZero();
        assertThat(text(out)).startsWith("fluxkeeper ");
    }

    @Test
    void saysWhichPortIsTaken() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();

            int code = run(
                    PeerAssembly::new,
                    (server, timeout, ended) -> {},
                    "--data",
                    directory.toString(),
                    "--client",
                    address);

            assertThat(code).isEqualTo(1);
            assertThat(text(err))
                    .startsWith("fluxkeeper: cannot listen for clients at " + address + ": ")
                    .hasLineCount(1);
        }
    }

    @Test
    void saysThatTheDataDirectoryIsInUse() {
        FluxkeeperServer other =
                FluxkeeperServer.builder().dataDirectory(directory).start().block();
        try {
            int code = run(
                    PeerAssembly::new,
                    (server, timeout, ended) -> {},
                    "--data",
                    directory.toString(),
                    "--client",
                    "127.0.0.1:0");

            assertThat(code).isEqualTo(1);
            assertThat(text(err))
                    .isEqualTo(
                            "fluxkeeper: The data directory " + directory + " is in use by another process: stop that"
                                    + " process, or use a different data directory.\n");
        } finally {
            other.kill().block();
        }
    }

    private int run(Supplier<PeerComponents> peerParts, Main.HostProcess process, String... arguments) {
        return new Main(print(out), print(err), peerParts, process, played::add).run(arguments);
    }

    private static PrintStream print(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            import-zookeeper DIR | 2 | pass --out FILE
            import-zookeeper DIR/zoo.cgf | 2 | zoo.cgf does not exist
            export-zookeeper DIR --dry-run | 1 | is a directory, not a backup
            backup DIR/backup --admin no-port | 2 | --admin must be HOST:PORT
            restore | 2 | Missing required parameter
            restore DIR/none --id 300 | 2 | from 1 to 255
            restore --data DIR/data DIR/none | 1 | none cannot be restored
            """)
    void subcommandsExplainMistakes(String line, int code, String message) {
        String[] arguments = Stream.of(line.split(" "))
                .map(word -> word.replace("DIR", directory.toString()))
                .toArray(String[]::new);

        assertThat(run(() -> parts, (server, timeout, ended) -> {}, arguments)).isEqualTo(code);
        assertThat(text(err)).contains(message).hasLineCount(1);
    }

    private int check(String yaml, String... flags) throws IOException {
        Path file = Files.writeString(directory.resolve("peer.yaml"), yaml.replace("DIR", directory.toString()));
        return run(
                () -> parts,
                (server, timeout, ended) -> {},
                Stream.concat(Stream.of("check", file.toString()), Stream.of(flags))
                        .toArray(String[]::new));
    }

    @Test
    void checkWarnsIfNoClientCanPresentTheRequiredCertificate() throws IOException {
        assertThat(check("{data: DIR/data, access.required: x509}")).isZero();

        assertThat(text(out)).contains("warning: access.required");
    }

    @Test
    void checkWarnsIfNoClientCanAuthenticateWithTheRequiredSasl() throws IOException {
        assertThat(check("{data: DIR/data, access.required: sasl}")).isZero();

        assertThat(text(out)).contains("warning: access.required names sasl");
    }

    @Test
    void checkCreatesNothing() throws IOException {
        assertThat(check("{data: DIR/data, journal.directory: DIR/journal, audit: DIR/logs/audit}"))
                .isZero();

        assertThat(text(out)).endsWith("the configuration is valid\n");
        assertThat(directory.toFile().list()).containsExactly("peer.yaml");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {dta: DIR} | did you mean "data"
            {data: DIR/peer.yaml/data} | is not a directory
            {audit: DIR} | must be a file
            {client: "0.0.0.0:7400"} | run `fluxkeeper secret > secret` once
            {admin: "0.0.0.0:7400"} | port 7400 is used twice
            {tls: {certificate: DIR/none.pem, clients: required}} | none.pem
            """)
    void checkFindsMistakes(String yaml, String message) throws IOException {
        assertThat(check(yaml)).isEqualTo(2);

        assertThat(text(err)).contains(message).hasLineCount(1);
    }

    @Test
    void checkWarnsIfAChangeOfMembersHasLeftTheConfiguredPeersInAMinority() throws IOException {
        List<PeerId> ids = Stream.of(1, 2, 3).map(PeerId::new).toList();
        VoterSet changed = new VoterSet(7, 1, new TreeSet<>(List.of(new PeerId(1), new PeerId(4), new PeerId(5))));
        EnsembleFile.write(
                new DiskFiles(directory),
                PersistedMembership.NONE.with(JointConfig.initial(ids).commit(changed)));

        assertThat(check("{data: DIR}", "--id", "1", "--ensemble", "1=127.0.0.1:1:2,2=127.0.0.1:3:4,3=127.0.0.1:5:6"))
                .isZero();

        assertThat(text(out)).containsPattern("warning: ensemble: .* needs a majority of the peers 1, 4, 5");
    }

    @Test
    void checkComparesTheConfigurationWithTheData() throws IOException {
        Files.writeString(directory.resolve("peer.consensus"), "multi-paxos\n");
        EnsembleFile.write(
                new DiskFiles(directory),
                PersistedMembership.NONE.with(JointConfig.initial(List.of(new PeerId(1), new PeerId(2)))));

        assertThat(check("{data: DIR}")).isEqualTo(2);
        assertThat(check("{data: DIR, consensus: multi-paxos}")).isEqualTo(2);
        assertThat(text(err)).contains("was written with multi-paxos", "a majority of the peers 1, 2");
        assertThat(check("{data: DIR, consensus: multi-paxos}", "--accept-loss", "--take-over", "zoo.cfg"))
                .isZero();
    }
}
