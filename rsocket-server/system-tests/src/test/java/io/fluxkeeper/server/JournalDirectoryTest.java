package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a peer whose journal is on a separate disk. */
class JournalDirectoryTest {
    private static final String SEGMENTS = "journal-";
    private static final String VALUES = "values-";
    private static final String MOVE_THEM = "move the files journal-* and values-* to the journal directory";

    @TempDir
    private Path directory;

    private FluxkeeperServer start(String data, @Nullable String journal) {
        FluxkeeperServer.Builder peer = FluxkeeperServer.builder()
                .dataDirectory(directory.resolve(data))
                .set(ConfigKey.COMMIT_INTERVAL, "10ms")
                .set(ConfigKey.CLIENT, "127.0.0.1:0");
        if (journal != null) {
            peer.set(ConfigKey.JOURNAL_DIRECTORY, directory.resolve(journal).toString());
        }
        FluxkeeperServer server = peer.start().block(SOON);
        server.ready().block(SOON);
        return server;
    }

    private static FluxkeeperClient clientOf(FluxkeeperServer server) {
        return FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
    }

    /** Returns a value large enough to be stored as a blob. */
    private static byte[] valueOf(String path) {
        return path.repeat(1_000).getBytes(StandardCharsets.UTF_8);
    }

    private static void write(FluxkeeperServer server, String path) {
        FluxkeeperClient client = clientOf(server);
        client.raw().create(path, valueOf(path)).block(SOON);
        client.close().block(SOON);
    }

    private static void assertWritten(FluxkeeperServer server, String... paths) {
        FluxkeeperClient client = clientOf(server);
        for (String path : paths) {
            assertThat(client.raw().get(path).block(SOON).data()).isEqualTo(valueOf(path));
        }
        client.close().block(SOON);
    }

    /** Writes until the previous run's segment is trimmed, which leaves it behind as a blob file. */
    private void awaitValueFile(FluxkeeperServer server, String in) {
        FluxkeeperClient client = clientOf(server);
        await().until(() -> {
            client.at("/busy").put(null).block(SOON);
            return !filesIn(in, VALUES).isEmpty();
        });
        client.close().block(SOON);
    }

    private List<String> filesIn(String name, String... prefixes) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(name))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> Stream.of(prefixes).anyMatch(file::startsWith))
                    .toList();
        }
    }

    private void move(String from, String to, String... prefixes) throws IOException {
        Files.createDirectories(directory.resolve(to));
        for (String name : filesIn(from, prefixes)) {
            Files.move(
                    directory.resolve(from).resolve(name), directory.resolve(to).resolve(name));
        }
    }

    @Test
    void journalAndBlobsMoveToASeparateDirectoryAndBack() throws IOException {
        FluxkeeperServer before = start("data", null);
        write(before, "/one");
        before.stop().block(SOON);
        assertThatThrownBy(() -> start("data", "journal")).hasMessageContaining(MOVE_THEM);

        move("data", "journal", SEGMENTS);
        FluxkeeperServer apart = start("data", "journal");
        awaitValueFile(apart, "journal");
        write(apart, "/two");
        assertThat(filesIn("data", SEGMENTS, VALUES)).isEmpty();
        assertThatThrownBy(() -> start("other", "journal")).hasMessageContaining("in use");
        apart.kill().block(SOON);

        move("journal", "data", VALUES);
        assertThatThrownBy(() -> start("data", "journal")).hasMessageContaining(MOVE_THEM);
        move("journal", "data", SEGMENTS);
        FluxkeeperServer back = start("data", null);
        assertWritten(back, "/one", "/two");
        back.stop().block(SOON);

        move("data", "journal", SEGMENTS, VALUES);
        FluxkeeperServer again = start("data", "journal");
        assertWritten(again, "/one", "/two");
        again.stop().block(SOON);
    }

    @Test
    void mismatchedDirectoriesAreRejectedWithSafeAdvice() throws IOException {
        for (String each : List.of("a", "b")) {
            FluxkeeperServer server = start(each, each + "-journal");
            write(server, "/" + each);
            server.stop().block(SOON);
        }
        Files.createDirectory(directory.resolve("mount-point"));

        assertThatThrownBy(() -> start("a", null))
                .hasMessageContaining(
                        "if the journal is stored elsewhere, set journal.directory. If it is really lost,");
        assertThatThrownBy(() -> start("a", "unmounted/journal"))
                .hasMessageContaining("does not exist: mount its disk, or correct the setting");
        assertThat(directory.resolve("unmounted")).doesNotExist();
        assertThatThrownBy(() -> start("a", "mount-point"))
                .hasMessageContaining(
                        "check that journal.directory is correct and its disk is mounted. If it is really lost,");
        assertThatThrownBy(() -> start("mount-point", "a-journal"))
                .hasMessageContaining("and both disks are mounted. If it is really lost,");
        assertThatThrownBy(() -> start("a", "b-journal"))
                .hasMessageContaining(
                        "check that the settings 'data' and 'journal.directory' point to the same peer's directories");

        FluxkeeperServer right = start("a", "a-journal");
        assertWritten(right, "/a");
        right.stop().block(SOON);
    }
}
