package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.backup.EpochLeap;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.WriteAuthorizer;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts a backup into a ZooKeeper data directory. It streams the znodes, and keeps only their ACLs in the heap. */
public final class ZooKeeperExport {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final List<Acl> READ_ONLY = List.of(new Acl(Acl.READ, Identity.ANYONE));

    /** Looks up a znode's data, which a backup may store apart from the znode. */
    @FunctionalInterface
    public interface Values {
        byte @Nullable [] dataOf(ZnodePath path, Znode znode) throws IOException;
    }

    /** Receives the exported znodes, parents first. */
    @FunctionalInterface
    public interface ZnodeConsumer {
        void accept(ZnodePath path, Znode znode) throws IOException;
    }

    private final Restoration.Source backup;
    private final StateMachine state;
    private final Set<List<Acl>> acls = new LinkedHashSet<>();
    private final ExportReport report = new ExportReport();

    /**
     * The zxid from which ZooKeeper continues. Its epoch is later than the backup's, because clients may have seen
     * zxids newer than the backup. ZooKeeper rejects a client that has seen a newer zxid than the server has.
     */
    private final long zxid;

    /** Verifies the whole backup, and collects its ACLs. */
    public ZooKeeperExport(Restoration.Source backup, long nowMillis) throws IOException {
        this.backup = backup;
        this.state = Restoration.load(backup);
        this.zxid = Zxid.of(EpochLeap.after(state.applied().epoch(), nowMillis - state.lastTimeMillis()), 0)
                .value();
        backup.read(chunk -> forEachZnode(chunk, this::survey, report::omitted));
    }

    private void survey(ZnodePath path, Znode znode) {
        report.exported(path, znode);
        List<Acl> acl = aclOf(path, znode);
        if (acl != null) {
            acls.add(acl);
        }
    }

    /** Passes the chunk's exported znodes to the consumer. */
    public void forEachZnode(StateChunk chunk, ZnodeConsumer consumer) throws IOException {
        forEachZnode(chunk, consumer, (path, omitted) -> {});
    }

    private void forEachZnode(StateChunk chunk, ZnodeConsumer exported, ZnodeConsumer omitted) throws IOException {
        if (chunk.table() != StateTable.ZNODES) {
            return;
        }
        for (int row = 0; row < chunk.keys().size(); row++) {
            String path = StateTable.ZNODES.keyOf(chunk.keys().get(row));
            Znode znode = Znode.decode(chunk.values().get(row));
            (znode.isEphemeral() || isReserved(path) ? omitted : exported).accept(ZnodePath.of(path), znode);
        }
    }

    private boolean isReserved(String path) {
        return state.hasReservedPaths() && (Users.isWithin(path) || (path + "/").startsWith(MemberList.PATH + "/"));
    }

    /**
     * Returns the ACL to export, or null for the open ACL. {@code /zookeeper/config} defaults to read-only instead,
     * because an open ACL would let every client reconfigure ZooKeeper.
     */
    private static @Nullable List<Acl> aclOf(ZnodePath path, Znode znode) {
        List<Acl> acl = znode.acl();
        if (acl == null || acl.isEmpty()) {
            return isConfig(path) ? READ_ONLY : null;
        }
        return List.copyOf(acl);
    }

    private static boolean isConfig(ZnodePath path) {
        return path.value().equals(WriteAuthorizer.CONFIG);
    }

    /** Describes what is exported, what is not, and the settings that ZooKeeper needs. */
    public List<String> report() {
        return report.lines(state, zxid);
    }

    /** Fails if the path is not usable as a dataDir, or already holds ZooKeeper data. */
    public static void requireUnused(Path dataDir) throws IOException {
        Path directory = dataDir.resolve(ZooKeeperData.INNER);
        if (dataDir.endsWith(ZooKeeperData.INNER) || Files.isRegularFile(dataDir)) {
            throw new IOException("--out must be ZooKeeper's dataDir, the parent directory of " + ZooKeeperData.INNER);
        }
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                if (files.findAny().isPresent()) {
                    throw new IOException(directory + " is not empty; move it away, or choose another directory");
                }
            }
        }
    }

    /** Writes and verifies the files, and returns their directory. */
    public Path writeTo(Path dataDir, Values values) throws IOException, InterruptedException {
        Path directory = Files.createDirectories(dataDir.resolve(ZooKeeperData.INNER));
        AtomicNewFile.write(directory.resolve(SnapshotFile.PREFIX + Long.toHexString(zxid)), unfinished -> {
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(unfinished), BUFFER_BYTES)) {
                writeSnapshot(new SnapshotFile.Writer(out, acls), values);
            }
            try (InputStream written = ZooKeeperData.open(unfinished)) {
                SnapshotFile.read(written, (session, timeout) -> {}, (path, znode) -> {});
            }
        });
        String epoch = Long.toString(ZooKeeperData.epochOf(zxid));
        for (String name : List.of("acceptedEpoch", ZooKeeperData.CURRENT_EPOCH)) {
            AtomicNewFile.write(directory.resolve(name), unfinished -> Files.writeString(unfinished, epoch));
        }
        return directory;
    }

    private void writeSnapshot(SnapshotFile.Writer snapshot, Values values) throws IOException {
        backup.read(chunk -> forEachZnode(chunk, (path, znode) -> {
            // Export /zookeeper/config empty. Otherwise Curator would connect to the Fluxkeeper peers listed there.
            byte[] data = isConfig(path) ? new byte[0] : values.dataOf(path, znode);
            snapshot.write(path.value(), ZooKeeperZnode.exported(znode, data, aclOf(path, znode)));
        }));
        snapshot.finish();
    }
}
