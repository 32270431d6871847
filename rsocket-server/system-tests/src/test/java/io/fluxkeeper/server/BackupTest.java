package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.tool.InspectCommand;
import io.fluxkeeper.server.tool.RestoreCommand;
import io.fluxkeeper.server.tool.Tools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Takes a backup from a running peer and restores it into another ensemble. */
@Tag("slow")
class BackupTest {

    @TempDir
    private Path directory;

    private static FluxkeeperServer start(String consensus, Path data) {
        return FluxkeeperServer.builder()
                .set(ConfigKey.CONSENSUS, consensus)
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .dataDirectory(data)
                .start()
                .block(SOON);
    }

    private static FluxkeeperClient connect(FluxkeeperServer server) {
        return FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
    }

    private Path backUp(FluxkeeperServer server) throws IOException, InterruptedException {
        String token = Files.readString(server.dataDirectory().resolve("operator.token"), StandardCharsets.UTF_8);
        Path file = directory.resolve("backup");
        HttpResponse<Path> response = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(
                                        "http://" + server.adminAddress().orElseThrow() + "/backup"))
                                .header("Authorization", "Bearer " + token.strip())
                                .build(),
                        HttpResponse.BodyHandlers.ofFile(file));
        assertThat(response.statusCode()).isEqualTo(200);
        return file;
    }

    /** Returns all paths with their stats and data, except for system znodes. */
    private static Map<String, String> tree(FluxkeeperClient client) {
        Map<String, String> tree = new TreeMap<>();
        client.observe(ObserveSpec.subtree("/").includingData())
                .takeUntil(event -> event instanceof TreeEvent.Exact)
                .ofType(TreeEvent.Present.class)
                .filter(znode -> !znode.path().value().startsWith("/zookeeper")
                        && !znode.path().isRoot())
                .doOnNext(znode -> tree.put(
                        znode.path().value(),
                        znode.stat() + " "
                                + new String(
                                        znode.data() == null ? new byte[0] : znode.data(), StandardCharsets.UTF_8)))
                .blockLast(SOON);
        return tree;
    }

    private static ServerConfig config(String consensus, Path data) {
        return ServerConfig.of(new ConfigText()
                .set(ConfigKey.CONSENSUS, consensus)
                .set(ConfigKey.CLIENT, "127.0.0.1:0")
                .set(ConfigKey.DATA, data.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void backupRestoresIntoANewEnsemble(String consensus) throws Exception {
        FluxkeeperServer old = start(consensus, directory.resolve("old"));
        Map<String, String> before;
        Path file;
        Zxid lost;
        try {
            FluxkeeperClient client = connect(old);
            client.raw().create("/a", "one".getBytes(StandardCharsets.UTF_8)).block(SOON);
            for (int i = 0; i < 500; i++) {
                client.raw().create("/a/" + i, new byte[1_000]).block(SOON);
            }
            before = tree(client);
            file = backUp(old);
            writeWhatRequestsDoNotTell(client);
            lost = client.raw()
                    .set("/a", "later".getBytes(StandardCharsets.UTF_8))
                    .block(SOON)
                    .zxid();
            client.close().block(SOON);
        } finally {
            old.stop().block(SOON);
        }

        assertThat(inspect(old.dataDirectory(), "--path", "/a", "--last", "1"))
                .contains(
                        "peer 1 of ensemble ",
                        "members: 1\n",
                        " by peer 1 [ip:127.0.0.1] SetData /a => data changed /a");
        assertThatOutcomesAreShown(old.dataDirectory(), "refused: BAD_VERSION");

        Path data = directory.resolve("new");
        assertThat(RestoreCommand.restore(config(consensus, data), file, true)).contains("restored the state at ");
        FluxkeeperServer restored = start(consensus, data);
        try {
            restored.ready().block(SOON);
            FluxkeeperClient client = connect(restored);
            assertThat(tree(client)).isEqualTo(before).hasSize(501);
            assertThat(client.raw()
                            .set("/a", "new".getBytes(StandardCharsets.UTF_8))
                            .block(SOON)
                            .zxid())
                    .as("the number of a fence, however far the old ensemble has come")
                    .isGreaterThan(Zxid.of(lost.epoch(), Zxid.COUNTER_MAX));
            writeWhatRequestsDoNotTell(client);
            assertThat(restored.status().epoch()).isGreaterThan(old.status().epoch());
            client.close().block(SOON);
        } finally {
            restored.stop().block(SOON);
        }
        assertThatOutcomesAreShown(data, "no znode changed"); // read from the stored state's change log
        assertThatThrownBy(() -> RestoreCommand.restore(config(consensus, data), file, true))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("is not empty");
    }

    private static void writeWhatRequestsDoNotTell(FluxkeeperClient client) {
        client.raw().create("/b", null).block(SOON);
        client.raw()
                .set("/b", null, 7, false)
                .onErrorComplete(BadVersionException.class)
                .block(SOON);
        client.raw().create("/b/n-", null, CreateMode.EPHEMERAL_SEQUENTIAL).block(SOON);
    }

    private static void assertThatOutcomesAreShown(Path data, String refusal) throws Exception {
        Files.delete(data.resolve("peer.lock"));
        Map<Path, Integer> files = contents(data);
        assertThat(inspect(data, "--path", "/b")).contains("SetData /b => " + refusal);
        assertThat(inspect(data, "--path", "/b/n-0000000000"))
                .contains("Create /b/n- => created /b/n-0000000000", "CloseSession => deleted /b/n-0000000000")
                .doesNotContain("SetData");
        assertThat(contents(data)).isEqualTo(files);
    }

    private static Map<Path, Integer> contents(Path data) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.list(data)) {
            for (Path file : files.toList()) {
                hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }

    private static String inspect(Path data, String... options) throws Tools.FailedException {
        ByteArrayOutputStream told = new ByteArrayOutputStream();
        new Tools(new PrintStream(told, true, StandardCharsets.UTF_8))
                .run(
                        InspectCommand.NAME,
                        Stream.concat(Stream.of(data.toString()), Stream.of(options))
                                .toArray(String[]::new));
        return told.toString(StandardCharsets.UTF_8);
    }

    /** The backup contains a prefix of the sequential writes, including all that were acknowledged before it began. */
    @Test
    void backupDuringWritesIsPointInTimeConsistent() throws Exception {
        FluxkeeperServer old = start("zab", directory.resolve("old"));
        AtomicInteger acknowledged = new AtomicInteger();
        int before;
        Path file;
        try {
            FluxkeeperClient client = connect(old);
            client.raw().create("/a", null).block(SOON);
            Disposable writes = Flux.range(0, Integer.MAX_VALUE)
                    .concatMap(i -> client.raw().create("/a/" + i, null))
                    .subscribe(created -> acknowledged.incrementAndGet(), lost -> {});
            await().until(() -> acknowledged.get() > 300);
            before = acknowledged.get();
            file = backUp(old);
            writes.dispose();
            client.close().block(SOON);
        } finally {
            old.stop().block(SOON);
        }
        Path data = directory.resolve("new");
        RestoreCommand.restore(config("zab", data), file, true);
        FluxkeeperServer restored = start("zab", data);
        try {
            restored.ready().block(SOON);
            FluxkeeperClient client = connect(restored);
            int there = tree(client).size() - 1;
            assertThat(there).isGreaterThanOrEqualTo(before);
            for (int i = 0; i < there; i++) {
                assertThat(client.raw().exists("/a/" + i).block(SOON))
                        .as("/a/%d of %d", i, there)
                        .isNotNull();
            }
            client.close().block(SOON);
        } finally {
            restored.stop().block(SOON);
        }
    }

    @Test
    void incompleteOrInvalidBackupIsRejectedWithAReason() throws Exception {
        FluxkeeperServer old = start("zab", directory.resolve("old"));
        Path file;
        try {
            old.ready().block(SOON);
            file = backUp(old);
        } finally {
            old.stop().block(SOON);
        }
        byte[] whole = Files.readAllBytes(file);
        for (int cut : new int[] {0, 3, 17, whole.length / 2, whole.length - 1}) {
            Path part = Files.write(directory.resolve("cut"), java.util.Arrays.copyOf(whole, cut));
            assertThatThrownBy(() -> RestoreCommand.restore(config("zab", directory.resolve("cut-" + cut)), part, true))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("the backup is");
        }
        for (int at = 0; at < whole.length; at += 1 + whole.length / 40) {
            if (at >= 8 && at < 16) {
                continue; // the old ensemble's name, which nothing relies on
            }
            byte[] flipped = whole.clone();
            flipped[at] ^= 4;
            Path wrong = Files.write(directory.resolve("flipped"), flipped);
            Path into = directory.resolve("flipped-" + at);
            assertThatThrownBy(() -> RestoreCommand.restore(config("zab", into), wrong, true))
                    .as("byte %d of %d", at, whole.length)
                    .isInstanceOf(StartException.class);
        }
    }

    @Test
    void threePeerEnsembleIsRestoredFromOneBackup() throws Exception {
        FluxkeeperServer old = start("zab", directory.resolve("old"));
        Path file;
        try {
            FluxkeeperClient client = connect(old);
            client.raw().create("/a", new byte[] {7}).block(SOON);
            file = backUp(old);
            client.close().block(SOON);
        } finally {
            old.stop().block(SOON);
        }
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3).block(SOON);
        try {
            for (PeerId peer : ensemble.peers()) {
                ensemble.kill(peer).block(SOON);
                try (java.util.stream.Stream<Path> files = Files.list(ensemble.dataDirectory(peer))) {
                    for (Path each : files.toList()) {
                        Files.delete(each);
                    }
                }
            }
            ServerConfig first = ServerConfig.of(new ConfigText()
                    .set(ConfigKey.CLIENT, "127.0.0.1:0")
                    .set(ConfigKey.DATA, ensemble.dataDirectory(new PeerId(1)).toString()));
            RestoreCommand.restore(first, file, true);
            for (PeerId peer : ensemble.peers()) {
                ensemble.start(peer).block(SOON);
            }
            await().until(() -> ensemble.peers().stream()
                    .allMatch(peer -> ensemble.peer(peer).orElseThrow().status().serving()));
            for (PeerId peer : ensemble.peers()) {
                FluxkeeperClient client = connect(ensemble.peer(peer).orElseThrow());
                assertThat(client.raw().get("/a").block(SOON).data()).containsExactly(7);
                client.close().block(SOON);
            }
        } finally {
            ensemble.close().block(SOON);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void theLastSurvivorGivesABackupOnRequestAndMarksItAsStale(String consensus) throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            machines.startAll(1, 2, 3);
            machines.awaitServing(1, 2, 3);
            assertThat(machines.backUpTo(1, directory.resolve("current"), "--allow-stale"))
                    .endsWith(" bytes" + System.lineSeparator());
            byte[] blob = "large ".repeat(1_000).getBytes(StandardCharsets.UTF_8);
            machines.ask(1, client -> client.raw().create("/last", blob));
            machines.stop(2, 3);

            assertThat(machines.backUpTo(1, directory.resolve("running"), "--allow-stale"))
                    .contains("possibly stale");
            machines.start(1, ConfigKey.READ_WAIT, "100ms", 1, 2, 3);
            assertThatThrownBy(() -> machines.backUp(1, "refused")).hasMessageContaining("pass --allow-stale");
            assertThat(machines.backUpTo(1, directory.resolve("restarted"), "--allow-stale"))
                    .contains("possibly stale");

            for (String backup : List.of("running", "restarted")) {
                machines.restore(4, 1, directory.resolve(backup));
                machines.startWithoutEnsemble(4, 1);
                assertThat(machines.ask(4, client -> client.raw().get("/last")).data())
                        .isEqualTo(blob);
                machines.empty(4);
            }

            machines.empty(2);
            machines.start(2, ConfigKey.READ_WAIT, "100ms", 1, 2, 3);
            await().until(() -> machines.peer(2).status().membership() == Membership.LEARNER);
            assertThatThrownBy(() -> machines.backUpTo(2, directory.resolve("empty"), "--allow-stale"))
                    .hasMessageMatching(".*(has no state to back up|has not joined).*");
        }
    }
}
