package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.tool.Tools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server's commands succeed only if they have done what was asked, and delete nothing else. */
@Tag("slow")
class ServerToolsTest {
    @TempDir
    private static Path fixtures;

    private static FluxkeeperServer server;
    private static Path backup;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() throws Exception {
        FluxkeeperServer other = start("other");
        try {
            backUp(other, fixtures.resolve("foreign"));
        } finally {
            other.stop().block(SOON);
        }
        server = start("own");
        backup = fixtures.resolve("backup");
        backUp(server, backup);
        Files.createFile(fixtures.resolve("empty"));
        Path twice = Files.copy(backup, fixtures.resolve("twice"));
        Files.write(twice, Files.readAllBytes(backup), StandardOpenOption.APPEND);
    }

    private static FluxkeeperServer start(String name) {
        FluxkeeperServer started = FluxkeeperServer.builder()
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .dataDirectory(fixtures.resolve(name))
                .start()
                .block(SOON);
        started.ready().block(SOON);
        return started;
    }

    @AfterAll
    static void stop() {
        server.stop().block(SOON);
    }

    private static String run(String command, Object... arguments) throws Tools.FailedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new Tools(new PrintStream(out, true, UTF_8))
                .run(command, Stream.of(arguments).map(Object::toString).toArray(String[]::new));
        return out.toString(UTF_8);
    }

    private static String backUp(FluxkeeperServer peer, Object... arguments) throws Tools.FailedException {
        List<Object> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--admin", peer.adminAddress().orElseThrow()));
        all.addAll(List.of("--token-file", peer.dataDirectory().resolve("operator.token")));
        return run("backup", all.toArray());
    }

    private Path dated(int year) {
        return directory.resolve("fluxkeeper-" + year + "0101T000000Z.backup");
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "3, 2", "9, 4"})
    void keepLeavesTheNewBackupAndTheLatestOthers(int keep, int othersLeft) throws Exception {
        for (int year = 2001; year <= 2004; year++) {
            Files.copy(backup, dated(year));
        }
        List<Path> before = files();

        String output = backUp(server, directory, "--keep", keep);

        assertThat(files()).hasSize(othersLeft + 1).containsAll(before.subList(4 - othersLeft, 4));
        assertThat(output).contains("is in " + files().getLast());
        assertThat(run("extract", files().getLast(), "/")).contains("\"path\":\"/\"");
    }

    @Test
    void keepDeletesOnlyEarlierDatedBackupsOfTheSameEnsemble() throws Exception {
        List<Path> strangers = List.of(
                Files.copy(fixtures.resolve("foreign"), dated(2002)),
                Files.writeString(dated(2003), "notes"),
                Files.createDirectory(dated(2004)),
                Files.createSymbolicLink(dated(2005), backup),
                Files.copy(backup, dated(9999)),
                Files.copy(backup, directory.resolve("before-upgrade")),
                Files.copy(backup, Path.of(dated(2006) + ".1.unfinished")));
        Path own = Files.copy(backup, dated(2001));

        assertThat(backUp(server, directory, "--keep", 1)).contains("deleted " + own, "left " + dated(2002));

        assertThat(files()).containsAll(strangers).doesNotContain(own).hasSize(strangers.size() + 1);
    }

    @Test
    void keepDeletesNothingIfTheNewBackupIsDamaged() throws Exception {
        Path old = Files.copy(backup, dated(2001));
        byte[] damaged = Files.readAllBytes(backup);
        damaged[damaged.length - 1] ^= 1;
        HttpServer peer = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/backup", exchange -> {
            exchange.sendResponseHeaders(200, damaged.length);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(damaged);
            }
        });
        peer.start();
        try {
            String admin = "127.0.0.1:" + peer.getAddress().getPort();
            assertThatThrownBy(() -> run("backup", directory, "--keep=1", "--admin", admin))
                    .hasMessageContaining("damaged");
        } finally {
            peer.stop(0);
        }
        assertThat(files()).containsExactly(old);
    }

    /** {@code OUT} is an empty directory, and {@code IN} has the fixtures. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            backup OUT --keep=0                        | 2 | at least 1
            backup OUT --keep=1 --allow-stale          | 2 | --allow-stale
            backup OUT/mistyped --keep=1               | 2 | existing directory
            backup IN/backup --keep=1                  | 2 | existing directory
            backup - --keep=1                          | 2 | existing directory
            backup  --keep=1                           | 2 | existing directory
            backup OUT                                 | 1 | --keep
            backup IN/backup                           | 1 | already exists
            restore IN/empty --data OUT                | 1 | truncated
            restore IN/twice --data OUT                | 1 | after its end
            extract IN/twice /                         | 1 | after its end
            extract IN/backup /mistyped                | 1 | nothing to extract
            export-zookeeper IN/twice --out OUT        | 1 | after its end
            export-zookeeper IN/backup --out  --dry-run| 2 | --out must be a path
            import-zookeeper OUT --out OUT/backup      | 1 | no intact ZooKeeper snapshot
            import-zookeeper IN/empty                  | 1 | dataDir
            secret --retire IN/empty                   | 1 | empty
            inspect IN/other --path app                | 2 | must start with /
            inspect IN/other --last=-1                 | 2 | negative
            verify OUT                                 | 1 | no journal
            """)
    void anEmptyOrMistypedArgumentIsRefused(String line, int code, String reason) throws IOException {
        List<String> words = Stream.of(line.split(" ", -1))
                .map(word -> word.startsWith("IN")
                        ? fixtures + word.substring("IN".length())
                        : word.replace("OUT", directory.toString()))
                .toList();
        Object[] arguments = words.subList(1, words.size()).toArray();

        assertThatThrownBy(() -> {
                    if (line.startsWith("backup")) {
                        backUp(server, arguments);
                    } else {
                        run(words.getFirst(), arguments);
                    }
                })
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        Tools.FailedException.class,
                        failure -> assertThat(failure.code).isEqualTo(code));
        assertThat(files()).isEmpty();
    }
}
