package io.fluxkeeper.server.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.tree.ZnodeTree;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.Adler32;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the files as a running ZooKeeper server does. Each transaction creates one znode. */
class ZooKeeperMirrorTest {
    private static final long EPOCH_2 = 2L << 32;

    @TempDir
    private Path directory;

    private ZooKeeperMirror mirror;

    @BeforeEach
    void start() throws IOException {
        Files.createDirectory(directory.resolve("version-2"));
        snapshot(0);
        mirror = new ZooKeeperMirror(directory, directory);
    }

    private Path file(String prefix, long zxid) {
        return directory.resolve("version-2/" + prefix + Long.toHexString(zxid));
    }

    private void snapshot(int zxid) throws IOException {
        try (OutputStream out = Files.newOutputStream(file("snapshot.", zxid))) {
            SnapshotFile.Writer writer = new SnapshotFile.Writer(out, Set.of());
            for (int i = 1; i <= zxid; i++) {
                writer.write("/" + i, ZooKeeperZnode.created(null, null, i, 0, 0));
            }
            writer.finish();
        }
    }

    private byte[] log(long first, int count) throws IOException {
        BinaryWriter out = new BinaryWriter().writeInt(0x5a4b4c47).writeInt(2).writeLong(0);
        for (long zxid = first; zxid < first + count; zxid++) {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            new TxnHeader(1, 0, zxid, 0, ZooDefs.OpCode.create).serialize(BinaryOutputArchive.getArchive(body), "");
            new CreateTxn("/" + zxid, null, List.of(), false, -1).serialize(BinaryOutputArchive.getArchive(body), "");
            Adler32 sum = new Adler32();
            sum.update(body.toByteArray());
            out.writeLong(sum.getValue())
                    .writeInt(body.size())
                    .writeRaw(body.toByteArray(), 0, body.size())
                    .writeByte('B');
        }
        Files.write(file("log.", first), out.toByteArray());
        return out.toByteArray();
    }

    private int znodes() throws IOException {
        mirror.catchUp(false);
        return mirror.convert(Map.of()).znodes() - ZnodeTree.BUILT_IN.size();
    }

    @Test
    void aPreallocatedLogIsFollowedByteByByte() throws IOException {
        byte[] whole = log(1, 2);
        for (int written = 0; written < whole.length; written++) {
            Files.write(file("log.", 1), Arrays.copyOf(Arrays.copyOf(whole, written), written < 16 ? written : 1_000));
            assertThat(znodes()).isLessThan(2);
        }
        log(1, 2);
        assertThat(znodes()).isEqualTo(2);
    }

    @Test
    void aTruncatedTailIsForgotten() throws IOException {
        log(1, 5);
        assertThat(znodes()).isEqualTo(5);
        log(1, 3);
        log(EPOCH_2 + 1, 1);
        assertThat(znodes()).isEqualTo(4);
    }

    @Test
    void aSnapshotFromTheLeaderReplacesTheTree() throws IOException {
        log(1, 2);
        assertThat(znodes()).isEqualTo(2);
        Files.createFile(file("snapshot.", 9));
        assertThat(znodes()).isEqualTo(2);
        snapshot(9);
        log(EPOCH_2 + 1, 1);
        assertThat(znodes()).isEqualTo(10);
    }

    @Test
    void aSnapshotFromTheLeaderIsNoGapWithinAnEpoch() throws IOException {
        log(1, 2);
        assertThat(znodes()).isEqualTo(2);
        snapshot(9);
        log(10, 1);
        assertThat(znodes()).isEqualTo(10);
    }

    @Test
    void aServerMayStopJustAfterCreatingACompressedSnapshot() throws IOException {
        log(1, 2);
        Files.createFile(directory.resolve("version-2/snapshot.1.gz"));
        Files.createFile(directory.resolve("version-2/snapshot.2.snappy"));
        assertThat(znodes()).isEqualTo(2);
    }

    @Test
    void logsRollAndArePurged() throws IOException {
        log(1, 2);
        assertThat(znodes()).isEqualTo(2);
        snapshot(4);
        log(5, 2);
        Files.delete(file("log.", 1));
        assertThat(znodes()).isEqualTo(6);
        new ZooKeeperFence(directory).write(ZooKeeperFence.Stage.FENCED);
        assertThat(new ZooKeeperData(directory, null, false, note -> {}).read().last)
                .isEqualTo(6);
    }

    @Test
    void damageIsFoundWhileTheServerRunsButAnUnfinishedTransactionIsNoDamage() throws IOException {
        byte[] bytes = log(1, 3);
        for (int written = 16; written < bytes.length; written++) {
            Files.write(file("log.", 1), Arrays.copyOf(Arrays.copyOf(bytes, written), 1_000));
            mirror.catchUp(false);
            mirror.requireIntactEnd();
        }
        bytes[bytes.length / 2] ^= 1;
        Files.write(file("log.", 1), bytes);
        mirror = new ZooKeeperMirror(directory, directory);
        mirror.catchUp(false);
        assertThatThrownBy(mirror::requireIntactEnd).hasMessageContaining("is damaged");
    }

    @Test
    void theChangesSinceAConversionAreKnownUntilTheTreeIsLoadedAgain() throws IOException {
        log(1, 5);
        assertThat(znodes()).isEqualTo(5);
        log(1, 7);
        mirror.catchUp(false);
        assertThat(mirror.convertChanges().znodes()).isEqualTo(ZnodeTree.BUILT_IN.size() + 2);
        assertThat(znodes()).isEqualTo(7);
        log(9, 1);
        mirror.catchUp(false);
        assertThatThrownBy(mirror::convertChanges).hasMessageContaining("are missing from the logs");
        mirror.catchUp(false);
        assertThat(mirror.convertChanges()).isNull();
    }

    @Test
    void aGapIsRefused() throws IOException {
        log(1, 2);
        log(4, 1);
        assertThatThrownBy(this::znodes).hasMessageContaining("are missing from the logs");
    }

    @Test
    void damageIsNotMistakenForTheEndOfTheLog() throws IOException {
        byte[] bytes = log(1, 3);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file("log.", 1), bytes);
        assertThatThrownBy(() -> mirror.catchUp(true)).hasMessageContaining("is damaged");
    }
}
