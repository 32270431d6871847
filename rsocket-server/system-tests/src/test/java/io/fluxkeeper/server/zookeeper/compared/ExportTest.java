package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.zookeeper.compared.ImportTest.connect;
import static io.fluxkeeper.server.zookeeper.compared.ImportTest.importing;
import static io.fluxkeeper.server.zookeeper.compared.ImportTest.tool;
import static io.fluxkeeper.server.zookeeper.compared.TreePopulator.OPEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.backup.BackupReader;
import io.fluxkeeper.core.backup.BackupWriter;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports a backup, and compares each znode in a real ZooKeeper server that starts from the result. */
@Tag("slow")
class ExportTest {
    private static final String EXPORT = "export-zookeeper";
    private static final TreePopulator TREE = new TreePopulator(1);

    @TempDir
    private static Path shared;

    private static Path backup;
    private static TreeContents expected;
    private static long zxidAfterBackup;

    @TempDir
    private Path directory;

    @BeforeAll
    static void backUp() throws Exception {
        backup = shared.resolve("backup");
        FluxkeeperServer peer = FluxkeeperServer.builder()
                .dataDirectory(shared.resolve("peer"))
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .set(ConfigKey.ZOOKEEPER_REQUEST_BYTES_MAX, "4MiB")
                .start()
                .block(SOON);
        try {
            peer.ready().block(SOON);
            populateAndBackUp(peer);
        } finally {
            peer.stop().block(SOON);
        }
    }

    private static void populateAndBackUp(FluxkeeperServer peer) throws Exception {
        Path token = peer.dataDirectory().resolve("operator.token");
        FluxkeeperClient operator = FluxkeeperClient.builder()
                .addresses(peer.clientAddress().toString())
                .authenticate("super", Files.readString(token).strip())
                .sessionTimeout(Duration.ofMinutes(1))
                .connect()
                .block(SOON);
        try (ZooKeeper client = connect(peer.zooKeeperAddress().orElseThrow().toString())) {
            TreePopulator.createRules(client);
            TREE.fill(client, 300);
            TREE.change(client);
            operator.admin()
                    .setQuota("/limited/child", new QuotaLimits(null, null, 5L, null))
                    .block(SOON);
            client.create("/private", null, OPEN, CreateMode.PERSISTENT);
            expected = TreeContents.read(client, "/").withoutEphemerals();

            // The comparing client cannot read these.
            operator.admin().users().add("anna", null).block(SOON);
            client.create(
                    "/private/anna", null, Arrays.asList(new ACL(31, new Id("user", "anna"))), CreateMode.PERSISTENT);
            client.create("/private/large", new byte[3_000_000], OPEN, CreateMode.PERSISTENT);
            tool("backup", backup, "--admin", peer.adminAddress().orElseThrow(), "--token-file", token);
            zxidAfterBackup = client.setData("/private", null, -1).getMzxid();
        } finally {
            operator.close().block(SOON);
        }
    }

    @Test
    void zooKeeperContinuesWithTheSameTree() throws Exception {
        Path data = directory.resolve("data");
        assertThat(tool(EXPORT, backup, "--out", data))
                .contains(
                        "20 ephemeral znodes, 1 users",
                        "/private/anna: user:anna:cdrwa",
                        "1 quotas are nested",
                        "extendedTypesEnabled=true",
                        "enforceQuota=true",
                        "-Djute.maxbuffer=3000142 ");
        try (RealZooKeeper server = new RealZooKeeper(
                        directory,
                        0,
                        "zookeeper.extendedTypesEnabled=true",
                        "jute.maxbuffer=3000142",
                        "znode.container.checkIntervalMs=100");
                ZooKeeper client = connect("127.0.0.1:" + server.port())) {
            assertThatThrownBy(() -> client.getData("/private/anna", false, null))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            assertThat(client.exists("/private/large", false).getDataLength()).isEqualTo(3_000_000);
            client.multi(List.of(Op.delete("/private/anna", 0), Op.delete("/private/large", 0)));
            TreeContents.read(client, "/").assertSameAs(expected, "/private", "/zookeeper");

            assertThat(client.getConfig(false, null)).isEmpty();
            assertThat(client.getACL("/zookeeper/config", null)).isEqualTo(ZooDefs.Ids.READ_ACL_UNSAFE);
            assertThat(client.setData("/private", null, 0).getMzxid() >>> Integer.SIZE)
                    .as("the epoch, since clients may have seen any number of writes after the backup")
                    .isGreaterThan(zxidAfterBackup >>> Integer.SIZE);
            TREE.checkRules(client);
        }
        assertThat(importing(data, "--dry-run")).doesNotContain("warning", "cannot");
    }

    @Test
    void existingDataIsNeverTouched() throws Exception {
        Path files = Files.createDirectory(directory.resolve("version-2"));
        Path log = Files.createFile(files.resolve("log.1"));
        assertThatThrownBy(() -> tool(EXPORT, backup, "--out", directory)).hasMessageContaining("is not empty");
        for (Path wrong : List.of(files, log)) {
            assertThatThrownBy(() -> tool(EXPORT, backup, "--out", wrong))
                    .hasMessageContaining("must be ZooKeeper's dataDir");
        }
        assertThat(tool(EXPORT, backup, "--out", directory, "--dry-run"))
                .contains("not exported")
                .containsPattern("zxid 0x\\p{XDigit}+ \\(\\d+:\\d+\\)");
        assertThat(files.toFile().list()).containsExactly("log.1");
    }

    @Test
    void damagedBackupWritesNothing() throws Exception {
        byte[] whole = Files.readAllBytes(backup);
        Path cut = Files.write(shared.resolve("cut"), Arrays.copyOf(whole, whole.length - 1));
        assertThatThrownBy(() -> tool(EXPORT, cut, "--out", directory)).hasMessageContaining("is truncated");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void lostValuesNeedAcceptLoss() throws Exception {
        Path lossy = directory.resolve("lossy");
        BackupWriter writer = new BackupWriter();
        try (InputStream in = Files.newInputStream(backup);
                OutputStream out = Files.newOutputStream(lossy)) {
            out.write(writer.header(1));
            out.write(writer.end(new BackupReader(in).read(chunk -> out.write(writer.chunk(withBlobsLost(chunk))))));
        }
        assertThatThrownBy(() -> tool(EXPORT, lossy, "--out", directory)).hasMessageContaining("--accept-loss");
        assertThat(tool(EXPORT, lossy, "--out", directory, "--accept-loss"))
                .contains("the data of /private/large was lost");
    }

    private static StateChunk withBlobsLost(StateChunk chunk) {
        return chunk.table() == StateTable.VALUES
                ? StateChunk.of(
                        chunk.table(),
                        chunk.keys(),
                        Collections.nCopies(chunk.keys().size(), new byte[0]))
                : chunk;
    }
}
