package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.backup.BackupWriter;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts a ZooKeeper tree into a Fluxkeeper backup. Sessions and their ephemeral znodes are not imported. */
final class ZooKeeperConversion {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final String CONFIG = "/zookeeper/config";
    private static final long NO_ENSEMBLE = 1;

    /**
     * The largest value that can be imported. Imported values are stored inline, not as blobs, and no release has
     * stored a larger value inline.
     */
    private static final int VALUE_BYTES_MAX = 1920 << 10;

    /** The znodes that cannot be imported, each with the reason. */
    final List<String> problems = new ArrayList<>();

    /** The number of ephemeral znodes skipped. */
    int ephemerals;

    /** The imported znodes, sorted by storage key. */
    private final TreeMap<String, ZooKeeperZnode> kept = new TreeMap<>();

    private final Map<String, Integer> children = new HashMap<>();
    private final long last;
    private long bytes;
    private long newest;

    ZooKeeperConversion(ZooKeeperTree tree) {
        last = tree.last;
        for (String path : ZnodeTree.BUILT_IN) {
            tree.znodes.computeIfAbsent(path, missing -> new ZooKeeperZnode());
        }
        new TreeMap<>(tree.znodes).forEach(this::convert); // parents first
    }

    private void convert(String path, ZooKeeperZnode znode) {
        if (znode.isEphemeral()) {
            ephemerals++;
            return;
        }
        String why = importProblem(path, znode);
        if (why == null) {
            keep(path, znode);
        } else if (ZnodeTree.BUILT_IN.contains(path)) {
            throw new IllegalArgumentException(path + " cannot be imported or skipped: " + why);
        } else {
            problems.add(path + ": " + why);
        }
    }

    private void keep(String path, ZooKeeperZnode znode) {
        kept.put(StateTable.ZNODES.storedKey(path), znode);
        String parent = ZooKeeperTree.parentOf(path);
        if (parent != null) {
            children.merge(parent, 1, Integer::sum);
        }
        bytes += path.length() + (znode.data == null ? 0 : znode.data.length);
        newest = Math.max(newest, Math.max(znode.ctime, znode.mtime));
    }

    /** Returns the reason why the znode cannot be imported, or null if it can. */
    private @Nullable String importProblem(String path, ZooKeeperZnode znode) {
        String parent = ZooKeeperTree.parentOf(path);
        if (parent != null && !kept.containsKey(StateTable.ZNODES.storedKey(parent))) {
            return "the parent znode is not imported";
        }
        if (path.equals(MemberList.PATH) || Users.isWithin(path)) {
            return "the path is reserved in Fluxkeeper";
        }
        if (znode.data != null && znode.data.length > VALUE_BYTES_MAX) {
            return "its value has " + znode.data.length + " bytes, and at most " + VALUE_BYTES_MAX + " are allowed";
        }
        try {
            new Operation.SetAcl(new ZnodePath(path), znode.acl, Operation.ANY_VERSION); // validates path and ACL
        } catch (IllegalArgumentException wrong) {
            return String.valueOf(wrong.getMessage());
        }
        if (znode.acl == null) {
            return null;
        }
        return znode.acl.isEmpty() ? "its ACL is missing from the snapshot" : Acls.validate(znode.acl, List.of());
    }

    int znodes() {
        return kept.size();
    }

    /** Returns the total size of the imported paths and values. */
    long bytes() {
        return bytes;
    }

    /** Estimates the tree's heap use, as counted against {@code replica.treeBytesMax}. */
    long heapBytes() {
        long sum = 0;
        for (Map.Entry<String, ZooKeeperZnode> each : kept.entrySet()) {
            String path = StateTable.ZNODES.keyOf(each.getKey());
            sum += ZnodeTree.heapBytesOf(path, znode(path, each.getValue()));
        }
        return sum;
    }

    Zxid last() {
        return new Zxid(last);
    }

    void writeTo(OutputStream out) throws IOException {
        BackupWriter backup = new BackupWriter();
        StateDigest digest = new StateDigest();
        out.write(backup.header(NO_ENSEMBLE));
        Rows rows = new Rows(StateTable.ZNODES);
        for (Map.Entry<String, ZooKeeperZnode> each : kept.entrySet()) {
            String path = StateTable.ZNODES.keyOf(each.getKey());
            BinaryWriter row = new BinaryWriter();
            znode(path, each.getValue()).writeTo(row);
            rows.add(each.getKey(), row.toByteArray());
            if (rows.bytes > CHUNK_BYTES) {
                rows.moveTo(backup, digest, out);
            }
        }
        rows.moveTo(backup, digest, out);
        Rows settings = new Rows(StateTable.SETTINGS);
        settings()
                .forEach((name, value) ->
                        settings.add(name, new BinaryWriter().writeLong(value).toByteArray()));
        settings.moveTo(backup, digest, out);
        out.write(backup.end(new StateMeta(last(), 0, digest.value())));
    }

    private Znode znode(String path, ZooKeeperZnode old) {
        int count = children.getOrDefault(path, 0);
        // Peers regenerate the member list and the quota usage, so the old data is dropped.
        boolean regenerated = path.equals(CONFIG) || QuotaPaths.usedIn(path) != null;
        byte @Nullable [] data = regenerated ? new byte[0] : old.data;
        Stat stat = new Stat(
                new Zxid(old.czxid),
                new Zxid(old.mzxid),
                old.ctime,
                old.mtime,
                old.version,
                0,
                old.aversion,
                SessionId.NONE,
                data == null ? 0 : data.length,
                count,
                new Zxid(old.pzxid));
        return Znode.imported(data, old.acl, stat, old.creates, old.isContainer(), old.ttl());
    }

    private TreeMap<String, Long> settings() {
        TreeMap<String, Long> changes =
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()));
        changes.put(SettingDefinition.ENFORCE_ACLS, 1L);
        TreeMap<String, Long> all =
                new TreeMap<>(EnsembleSettings.DEFAULT.with(changes).byName());
        all.put(StateMachine.TIME_SETTING, newest);
        return all;
    }

    /** Collects the rows of one chunk. */
    private static final class Rows {
        private final StateTable table;
        private List<String> keys = new ArrayList<>();
        private List<byte[]> values = new ArrayList<>();
        private long bytes;

        Rows(StateTable table) {
            this.table = table;
        }

        void add(String key, byte[] value) {
            keys.add(key);
            values.add(value);
            bytes += key.length() + value.length;
        }

        void moveTo(BackupWriter backup, StateDigest digest, OutputStream out) throws IOException {
            if (keys.isEmpty()) {
                return;
            }
            StateChunk chunk = StateChunk.of(table, keys, values);
            digest.accept(chunk);
            out.write(backup.chunk(chunk));
            keys = new ArrayList<>();
            values = new ArrayList<>();
            bytes = 0;
        }
    }
}
