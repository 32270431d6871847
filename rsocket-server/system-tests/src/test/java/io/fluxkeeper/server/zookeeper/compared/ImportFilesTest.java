package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.server.zookeeper.compared.ImportTest.importing;
import static io.fluxkeeper.server.zookeeper.compared.TreePopulator.OPEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.server.RestoredPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports unusual, incomplete and mismatched directories, which ZooKeeper's own classes write. */
class ImportFilesTest {
    private static final long EPOCH = 1L << 32;

    @TempDir
    private Path data;

    @TempDir
    private Path logs;

    @TempDir
    private Path elsewhere;

    private final Server server = new Server();

    /** Each transaction creates a znode that is named after its zxid. Without digests, the logs are as in 3.4. */
    private static final class Server {
        private final DataTree tree = new DataTree();
        private byte[] value = {};
        private long timeMillis = 1_000;
        private boolean digests;

        void log(Path directory, long... zxids) throws IOException {
            FileTxnLog.setPreallocSize(8_192);
            try (FileTxnLog log = new FileTxnLog(directory.toFile())) {
                for (long zxid : zxids) {
                    TxnHeader header = new TxnHeader(1, 1, zxid, timeMillis, ZooDefs.OpCode.create);
                    CreateTxn create = new CreateTxn("/ü" + zxid, value, OPEN, false, -1);
                    tree.processTxn(header, create);
                    Request request = new Request(1, 1, header.getType(), header, create, zxid);
                    request.setTxnDigest(digests ? new TxnDigest(2, tree.getTreeDigest()) : null);
                    log.append(request);
                }
                log.commit();
            }
        }

        void snapshot(Path directory) throws IOException {
            Path file = directory.resolve("snapshot." + Long.toHexString(tree.lastProcessedZxid));
            new FileSnap(directory.toFile()).serialize(tree, Map.of(), file.toFile(), false);
        }
    }

    private String dryRun() throws Exception {
        return importing(data, "--logs", logs, "--dry-run");
    }

    private void assertNeedsAcceptLoss(String reason) throws Exception {
        Path backup = elsewhere.resolve("backup");
        assertThatThrownBy(() -> importing(data, "--logs", logs, "--out", backup, "--skip"))
                .hasMessageContaining(reason);
        assertThat(backup).doesNotExist();
        assertThat(importing(data, "--logs", logs, "--out", backup, "--accept-loss"))
                .contains("warning: ", reason);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, EPOCH})
    void completeLogsNeedNoSnapshot(long epoch) throws Exception {
        server.log(data, epoch + 1, epoch + 2);
        assertThat(importing(data, "--dry-run")).startsWith("6 znodes");
        Files.createFile(data.resolve("snapshot.0"));
        assertThat(importing(data, "--dry-run")).contains("snapshot.0 is incomplete", "6 znodes");
    }

    @Test
    void purgedLogsNeedASnapshot() throws Exception {
        server.log(logs, 3 * EPOCH + 1);
        assertNeedsAcceptLoss("no log of the first epoch");
    }

    @Test
    void emptyDirectoriesAreNeverImported() {
        assertThatThrownBy(() -> importing(data, "--dry-run", "--accept-loss"))
                .hasMessageContaining("pass the dataDir");
    }

    @Test
    void logDirectoryWithoutLogs() throws Exception {
        server.snapshot(data);
        assertNeedsAcceptLoss("there is no transaction log in " + logs);
    }

    @Test
    void logWithoutTransactions() throws Exception {
        server.snapshot(data);
        Files.createFile(logs.resolve("log.1"));
        assertNeedsAcceptLoss("the logs hold no transaction");
    }

    @Test
    void logsOlderThanTheSnapshot() throws Exception {
        server.log(logs, 1, 2);
        server.log(elsewhere, 3, 4);
        server.snapshot(data);
        assertNeedsAcceptLoss("the logs end at 0x2, but the snapshot has changes up to 0x4");
    }

    @Test
    void newerLogsInTheDataDirectory() throws Exception {
        server.snapshot(data);
        server.log(logs, 1, 2);
        server.log(data, 3, 4);
        assertNeedsAcceptLoss("has transaction logs too");
    }

    @Test
    void logsOfAnotherEnsemble() throws Exception {
        server.log(elsewhere, 1, 2);
        server.snapshot(data);
        Server other = new Server();
        other.timeMillis++;
        other.log(logs, 1, 2, 3);
        assertNeedsAcceptLoss("from different ensembles");
    }

    @Test
    void gapWithinALog() throws Exception {
        server.snapshot(data);
        server.log(logs, 1, 2, 5);
        assertNeedsAcceptLoss("after 0x2 up to 0x4 are missing");
    }

    @Test
    void missingLastLogOfAnEarlierEpoch() throws Exception {
        server.digests = true;
        server.snapshot(data);
        server.log(logs, EPOCH + 1);
        server.log(logs, EPOCH + 2);
        server.log(logs, 2 * EPOCH + 1);
        assertThat(dryRun()).startsWith("7 znodes");
        Files.delete(logs.resolve("log.100000002"));
        assertNeedsAcceptLoss("do not match the digest");
    }

    @Test
    void epochWithoutALogIsAWarning() throws Exception {
        server.snapshot(data);
        server.log(logs, EPOCH + 1);
        Files.writeString(data.resolve("currentEpoch"), "2");
        assertThat(dryRun()).contains("reached epoch 2, but the logs end in epoch 1");
    }

    @Test
    void valuesStayOutOfTheHeap() throws Exception {
        server.snapshot(data);
        server.value = new byte[500_000];
        server.log(logs, 1, 2, 3, 4, 5);
        assertThat(dryRun()).contains("the tree takes 1 MiB of the heap");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void largeValueReachesEveryPeerAndSurvivesARestart(String consensus) throws Exception {
        server.snapshot(data);
        server.value = new byte[Integer.getInteger("import.valueBytes", 3_000_000)];
        new Random(1).nextBytes(server.value);
        server.log(data, EPOCH + 1);
        Path backup = elsewhere.resolve("backup");
        assertThat(importing(data, "--out", backup)).contains("set zookeeper.requestBytesMax");
        try (RestoredPeers peers = new RestoredPeers(elsewhere, consensus)) {
            peers.restore(1, backup);
            List.of(1, 2, 3).forEach(peers::start);
            peers.awaitVotes();
            peers.start(2);
            peers.awaitVotes();
            for (int id = 1; id <= 3; id++) {
                byte[] read = peers.ask(id, client -> client.raw().get("/ü" + (EPOCH + 1)))
                        .data();
                assertThat(Arrays.mismatch(read, server.value)).isEqualTo(-1);
            }
        }
    }
}
