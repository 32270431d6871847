package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A peer whose journal is on another disk. */
@Timeout(120)
class JournalDirectoryTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    private FluxkeeperServer start(String data, @Nullable String journal) {
        FluxkeeperServer.Builder peer = FluxkeeperServer.builder()
                .dataDirectory(directory.resolve(data))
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

    private static void write(FluxkeeperServer server, String path) {
        FluxkeeperClient client = clientOf(server);
        client.create(path, path.getBytes(StandardCharsets.UTF_8)).block(SOON);
        client.close().block(SOON);
    }

    private static List<String> written(FluxkeeperServer server) {
        FluxkeeperClient client = clientOf(server);
        List<String> names = client.children("/").block(SOON).names();
        client.close().block(SOON);
        return names;
    }

    private List<String> journalIn(String name) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(name))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.startsWith("journal-"))
                    .toList();
        }
    }

    private void move(String from, String to) throws IOException {
        Files.createDirectories(directory.resolve(to));
        for (String name : journalIn(from)) {
            Files.move(
                    directory.resolve(from).resolve(name), directory.resolve(to).resolve(name));
        }
    }

    @Test
    void theJournalMovesThereAndBack() throws IOException {
        FluxkeeperServer before = start("data", null);
        write(before, "/one");
        before.stop().block(SOON);
        assertThatThrownBy(() -> start("data", "journal"))
                .hasMessageContaining("move the files journal-*.log and values-*.log there");

        move("data", "journal");
        FluxkeeperServer apart = start("data", "journal");
        write(apart, "/two");
        assertThat(journalIn("data")).isEmpty();
        assertThat(journalIn("journal")).isNotEmpty();
        assertThatThrownBy(() -> start("other", "journal")).hasMessageContaining("in use");
        apart.kill().block(SOON);
        assertThatThrownBy(() -> start("data", null)).hasMessageContaining("lacks the journal");

        move("journal", "data");
        FluxkeeperServer back = start("data", null);
        assertThat(written(back)).contains("one", "two");
        back.stop().block(SOON);
    }

    @Test
    void theJournalOfOtherDataIsRefused() {
        for (String each : List.of("a", "b")) {
            FluxkeeperServer server = start(each, each + "-journal");
            write(server, "/" + each);
            server.stop().block(SOON);
        }

        assertThatThrownBy(() -> start("a", "b-journal"))
                .hasMessageContaining("restore the files that belong together");
        FluxkeeperServer right = start("a", "a-journal");
        assertThat(written(right)).contains("a");
        right.stop().block(SOON);
    }
}
