package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.backup.BackupReader;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.tool.Tools;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restores a backup that contains a live session and a member list. Covers late peers, lost disks and operator
 * mistakes. {@code -Drestore.all=true} tries every start order.
 */
@Tag("slow")
class RestoreTest {
    private static final List<String> ALGORITHMS = List.of("zab", "multi-paxos");

    @TempDir
    private static Path backups;

    @TempDir
    private Path directory;

    @BeforeAll
    static void backUp() throws Exception {
        for (String consensus : ALGORITHMS) {
            EmbeddedEnsemble old = EmbeddedEnsemble.start(
                            1, peer -> peer.set(ConfigKey.CONSENSUS, consensus).set(ConfigKey.ADMIN, "127.0.0.1:0"))
                    .block(SOON);
            try {
                old.ready().then(old.add()).block(SOON);
                FluxkeeperServer peer = old.peer(new PeerId(1)).orElseThrow();
                FluxkeeperClient client = FluxkeeperClient.builder()
                        .addresses(peer.clientAddress().toString())
                        .sessionTimeout(Duration.ofMinutes(1))
                        .connect()
                        .block(SOON);
                client.multi()
                        .create("/app", "ü\n".getBytes(UTF_8), CreateMode.PERSISTENT)
                        .create("/app/binary", new byte[] {0, -1, 7}, CreateMode.PERSISTENT)
                        .create("/app/lock", null, CreateMode.EPHEMERAL)
                        .create("/app/read", null, CreateMode.PERSISTENT, List.of(new Acl(Acl.READ, Identity.ANYONE)))
                        .create("/apple", null, CreateMode.PERSISTENT)
                        .create("/apple/b", "b".repeat(600).getBytes(UTF_8), CreateMode.PERSISTENT)
                        .create("/apple/a", "a".repeat(700).getBytes(UTF_8), CreateMode.PERSISTENT)
                        .run()
                        .block(SOON);
                tool(
                        "backup",
                        backups.resolve(consensus),
                        "--admin",
                        peer.adminAddress().orElseThrow(),
                        "--token-file",
                        peer.dataDirectory().resolve("operator.token"));
                client.close().block(SOON);
            } finally {
                old.close().block(SOON);
            }
        }
    }

    private static String tool(String name, Object... args) throws Tools.FailedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new Tools(new PrintStream(out, true, StandardCharsets.US_ASCII))
                .run(name, Stream.of(args).map(Object::toString).toArray(String[]::new));
        return out.toString(UTF_8);
    }

    /** Which peer is restored, and the order in which the three start. */
    static Stream<Arguments> orders() {
        if (!Boolean.getBoolean("restore.all")) {
            return Stream.of(
                    Arguments.of("zab", 1, List.of(3, 2, 1)), Arguments.of("multi-paxos", 3, List.of(1, 3, 2)));
        }
        List<Arguments> all = new ArrayList<>();
        for (int a = 1; a <= 3; a++) {
            for (int b : List.of(a % 3 + 1, (a + 1) % 3 + 1)) {
                List<Integer> order = List.of(a, b, 6 - a - b);
                ALGORITHMS.forEach(
                        consensus -> order.forEach(restored -> all.add(Arguments.of(consensus, restored, order))));
            }
        }
        return all.stream();
    }

    @ParameterizedTest(name = "{0}, peer {1} restored, {2}")
    @MethodSource("orders")
    void everyPeerEndsWithTheBackupAndWhatWasWrittenSince(String consensus, int restored, List<Integer> order) {
        try (RestoredPeers peers = new RestoredPeers(directory, consensus)) {
            peers.restore(restored, backups.resolve(consensus));
            order.forEach(peers::start);
            peers.awaitVotes();
            peers.ask(restored, client -> client.raw().create("/app/new", null));

            peers.loseDisk(restored);
            peers.start(restored);
            peers.awaitVotes();

            for (int id : order) {
                assertThat(peers.ask(
                                        id,
                                        client -> client.raw()
                                                .sync()
                                                .then(client.raw().children("/app")))
                                .names())
                        .as("at peer %d", id)
                        .containsExactlyInAnyOrder("binary", "read", "new");
            }
        }
    }

    @Test
    void aSinglePeerNeedsNoneOfTheOldMembers() throws Exception {
        assertThat(Main.execute(
                        "restore",
                        backups.resolve("zab").toString(),
                        "--clients-stopped",
                        "--data",
                        directory.toString()))
                .isZero();
        try (SinglePeerEnsemble peer = new SinglePeerEnsemble(directory, server -> server)) {
            assertThat(peer.client(client -> client)
                            .raw()
                            .children("/zookeeper")
                            .block(SOON)
                            .names())
                    .containsExactly("config", "quota");
        }
    }

    @Test
    void aDamagedBackupLeavesNothingBehind() throws IOException {
        byte[] whole = Files.readAllBytes(backups.resolve("zab"));
        Path cut = Files.write(directory.resolve("cut"), Arrays.copyOf(whole, whole.length - 1));
        Files.createDirectories(directory.resolve("restored-1/lost+found"));
        try (RestoredPeers peers = new RestoredPeers(directory, "zab")) {
            assertThatThrownBy(() -> peers.restore(1, cut)).hasMessageContaining("is truncated");
            peers.restore(1, backups.resolve("zab"));
        }
    }

    @Test
    void oneSubtreeIsExtracted() throws Exception {
        assertThat(tool("extract", backups.resolve("zab"), "/app")).isEqualTo("""
                {"path":"/app","data":"ü\\n","acl":"world:anyone:cdrwa"}
                {"path":"/app/binary","dataBase64":"AP8H","acl":"world:anyone:cdrwa"}
                {"path":"/app/read","data":null,"acl":"world:anyone:r"}
                """);
        assertThat(tool("extract", backups.resolve("zab"), "/apple"))
                .isEqualTo("""
                {"path":"/apple","data":null,"acl":"world:anyone:cdrwa"}
                {"path":"/apple/a","data":"%s","acl":"world:anyone:cdrwa"}
                {"path":"/apple/b","data":"%s","acl":"world:anyone:cdrwa"}
                """.formatted("a".repeat(700), "b".repeat(600)));
        assertThatThrownBy(() -> tool("extract", backups.resolve("zab"), "/ap"))
                .hasMessageContaining("nothing to extract at /ap");
        assertThatThrownBy(() -> tool("extract", backups.resolve("none"), "/")).hasMessageContaining("no such file");
    }

    @Test
    void onlyItsOwnerCanReadABackup() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backups.resolve("zab"))))
                .isEqualTo("rw-------");
    }

    @Test
    void aRestoreDoesNotOverwriteOneThatHasOvertakenIt() throws IOException {
        DiskFiles files = new DiskFiles(directory);
        PeerId id = new PeerId(1);
        byte[] bytes = Files.readAllBytes(backups.resolve("zab"));
        Restoration.Source backup = chunks -> new BackupReader(new ByteArrayInputStream(bytes)).read(chunks);
        Restoration restoration =
                new Restoration(files, new MvStateStores(files, id), new Restoration.Options(id, Algorithm.ZAB, 0, 0));
        AtomicInteger passes = new AtomicInteger();

        assertThatThrownBy(() -> restoration.run(
                        chunks -> {
                            if (passes.incrementAndGet() == 1) {
                                restoration.run(backup, true);
                            }
                            return backup.read(chunks);
                        },
                        true))
                .hasMessageContaining("is not empty");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void noPeerStartsOnAnInterruptedRestore(int interruptedPass) throws Exception {
        Path data = directory.resolve("restored-1");
        DiskFiles files = new DiskFiles(data);
        PeerId id = new PeerId(1);
        byte[] backup = Files.readAllBytes(backups.resolve("zab"));
        AtomicInteger passes = new AtomicInteger();
        Restoration restoration =
                new Restoration(files, new MvStateStores(files, id), new Restoration.Options(id, Algorithm.ZAB, 0, 0));
        assertThatThrownBy(() -> restoration.run(
                        chunks -> {
                            if (passes.incrementAndGet() == interruptedPass) {
                                throw new IllegalStateException("interrupted");
                            }
                            return new BackupReader(new ByteArrayInputStream(backup)).read(chunks);
                        },
                        true))
                .hasMessage("interrupted");

        try (RestoredPeers peers = new RestoredPeers(directory, "zab")) {
            assertThatThrownBy(() -> peers.start(1)).hasMessageContaining("has not finished");
            assertThatThrownBy(() -> tool("verify", data)).hasMessageContaining("has not finished");
            assertThatThrownBy(() -> tool("check", "--data", data)).hasMessageContaining("has not finished");
            if (interruptedPass == 1) { // nothing was written yet, so the directory need not be emptied
                peers.restore(1, backups.resolve("zab"));
                peers.start(1);
            }
        }
    }
}
