package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.backup.BackupReader;
import io.fluxkeeper.core.backup.BackupWriter;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.Session;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.session.ZooKeeperSessions;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.EntryBlobs;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts a ZooKeeper tree into the rows of a Fluxkeeper state. */
final class ZooKeeperConversion {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final String CONFIG = "/zookeeper/config";
    private static final long NO_ENSEMBLE = 1;

    /** The largest value that a peer can serve. */
    private static final int VALUE_BYTES_MAX = FifoRequest.BYTES_MAX;

    /** The roots of the subtrees that cannot be imported, each with the reason. */
    final List<String> problems = new ArrayList<>();

    /** All paths in the subtrees that cannot be imported. */
    final Set<String> rejected = new HashSet<>();

    final PathWarnings pathWarnings = new PathWarnings();

    /** The number of ephemeral znodes skipped. */
    int ephemerals;

    final LargestWrite largest = new LargestWrite();

    /** The imported znodes by path, in the order of their storage keys. */
    private final Map<String, ZooKeeperZnode> kept = new LinkedHashMap<>();

    private final Map<Long, Integer> sessions;
    private final Map<String, Long> changedSettings;

    private final Map<String, Integer> children = new HashMap<>();

    /** The blob reference of each value that peers will keep on disk, by znode path. */
    private final Map<String, BlobRef> blobRefs = new HashMap<>();

    private final TreeMap<BlobRef, byte[]> blobs = new TreeMap<>();
    private final long last;
    private long bytes;
    private long newest;

    /** Leaves out the sessions and their ephemeral znodes. */
    ZooKeeperConversion(ZooKeeperTree tree) {
        this(tree, Map.of(), Map.of());
    }

    /** @param sessions the timeouts of the sessions to keep, by ZooKeeper's id */
    ZooKeeperConversion(ZooKeeperTree tree, Map<Long, Integer> sessions, Map<String, Long> changedSettings) {
        this.last = tree.last;
        this.sessions = sessions;
        this.changedSettings = changedSettings;
        tree.znodes.entrySet().stream()
                .map(each -> Map.entry(StateTable.ZNODES.storedKey(each.getKey()), each))
                .sorted(Map.Entry.comparingByKey()) // puts each parent before its children
                .map(Map.Entry::getValue)
                .forEachOrdered(each -> convert(each.getKey(), each.getValue()));
        sessions.keySet().stream()
                .filter(id -> !ZooKeeperSessions.canKeep(id))
                .forEach(id -> problems.add("session " + ZxidFormat.hex(id)
                        + ": its id cannot be kept; reboot the server that issued it, and restart its client"));
    }

    private void convert(String path, ZooKeeperZnode znode) {
        pathWarnings.check(path, znode.isEphemeral());
        if (znode.isEphemeral() && !sessions.containsKey(znode.owner)) {
            ephemerals++;
            return;
        }
        if (rejected.contains(ZooKeeperTree.parentOf(path))) {
            rejected.add(path);
            return;
        }
        String why = importProblem(path, znode);
        if (why == null) {
            keep(path, znode);
        } else if (ZnodeTree.BUILT_IN.contains(path)) {
            throw new IllegalArgumentException(path + " cannot be imported or skipped: " + why);
        } else {
            rejected.add(path);
            problems.add(path + ": " + why);
        }
    }

    private void keep(String path, ZooKeeperZnode znode) {
        kept.put(path, znode);
        String parent = ZooKeeperTree.parentOf(path);
        if (parent != null) {
            children.merge(parent, 1, Integer::sum);
        }
        byte[] data = Objects.requireNonNullElse(znode.data, new byte[0]);
        bytes += path.length() + data.length;
        largest.add(path, data.length);
        newest = Math.max(newest, Math.max(znode.ctime, znode.mtime));
        if (EntryBlobs.isBlob(path, data)) {
            blobRefs.put(path, addBlob(znode.mzxid, data));
        }
    }

    /**
     * Adds a value as a blob, and returns its reference. A blob is identified by zxid and offset. The values written by
     * one multi share a zxid, so each starts at the offset where the previous one ends.
     */
    private BlobRef addBlob(long zxid, byte[] data) {
        BlobRef previous = blobs.lowerKey(new BlobRef(zxid + 1, 0, 0, 0));
        int offset = previous != null && previous.zxid() == zxid ? previous.at() + previous.length() : 0;
        BlobRef ref = BlobRef.of(new Zxid(zxid), offset, data);
        blobs.put(ref, data);
        return ref;
    }

    /** Returns the reason why the znode cannot be imported, or null if it can. */
    private @Nullable String importProblem(String path, ZooKeeperZnode znode) {
        String parent = ZooKeeperTree.parentOf(path);
        if (parent != null && !kept.containsKey(parent)) {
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
            String path = each.getKey();
            sum += ZnodeTree.heapBytesOf(path, znode(path, each.getValue()));
        }
        return sum;
    }

    /** Returns the total size of the values that peers keep only on disk. */
    long blobBytes() {
        return blobs.keySet().stream().mapToLong(BlobRef::length).sum();
    }

    Zxid last() {
        return new Zxid(last);
    }

    long timeMillis() {
        return newest;
    }

    /** Writes the state as a backup. */
    void writeTo(OutputStream out) throws IOException {
        BackupWriter backup = new BackupWriter();
        out.write(backup.header(NO_ENSEMBLE));
        out.write(backup.end(read(chunk -> out.write(backup.chunk(chunk)))));
    }

    StateMeta read(BackupReader.ChunkConsumer consumer) throws IOException {
        Rows rows = new Rows(consumer);
        for (Map.Entry<String, ZooKeeperZnode> each : kept.entrySet()) {
            BinaryWriter row = new BinaryWriter();
            znode(each.getKey(), each.getValue()).writeTo(row);
            rows.add(StateTable.ZNODES, StateTable.ZNODES.storedKey(each.getKey()), row.toByteArray());
        }
        List<Session> sorted = sessions.entrySet().stream()
                .map(each -> ZooKeeperSessions.takenOver(each.getKey(), each.getValue()))
                .sorted(Comparator.comparing(Session::id))
                .toList();
        for (Session session : sorted) {
            BinaryWriter row = new BinaryWriter();
            session.writeTo(row);
            rows.add(
                    StateTable.SESSIONS, HexFormat.of().toHexDigits(session.id().value()), row.toByteArray());
        }
        for (Map.Entry<String, Long> each : settings().entrySet()) {
            rows.add(
                    StateTable.SETTINGS,
                    each.getKey(),
                    new BinaryWriter().writeLong(each.getValue()).toByteArray());
        }
        for (Map.Entry<BlobRef, byte[]> each : blobs.entrySet()) {
            rows.add(StateTable.VALUES, each.getKey().key(), each.getValue());
        }
        return rows.finish(last());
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
                old.isEphemeral() ? ZooKeeperSessions.fromWire(old.owner) : SessionId.NONE,
                data == null ? 0 : data.length,
                count,
                new Zxid(old.pzxid));
        Znode znode = Znode.imported(data, old.acl, stat, old.creates, old.isContainer(), old.ttl());
        BlobRef ref = blobRefs.get(path);
        return ref == null ? znode : znode.withBlobRef(ref);
    }

    private TreeMap<String, Long> settings() {
        TreeMap<String, Long> changes =
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()));
        changes.put(SettingDefinition.ENFORCE_ACLS, 1L);
        changes.putAll(changedSettings);
        TreeMap<String, Long> all =
                new TreeMap<>(EnsembleSettings.DEFAULT.with(changes).byName());
        all.put(StateMachine.TIME_SETTING, newest);
        return all;
    }

    /** Groups rows into chunks of one table each. */
    private static final class Rows {

        private final StateDigest digest = new StateDigest();
        private final List<String> keys = new ArrayList<>();
        private final List<byte[]> values = new ArrayList<>();
        private final BackupReader.ChunkConsumer consumer;
        private StateTable table = StateTable.ZNODES;
        private long bytes;

        Rows(BackupReader.ChunkConsumer consumer) {
            this.consumer = consumer;
        }

        void add(StateTable rowTable, String key, byte[] value) throws IOException {
            if (rowTable != table || bytes > CHUNK_BYTES) {
                flush();
            }
            table = rowTable;
            keys.add(key);
            values.add(value);
            bytes += key.length() + value.length;
        }

        StateMeta finish(Zxid applied) throws IOException {
            flush();
            return new StateMeta(applied, 0, digest.value());
        }

        private void flush() throws IOException {
            StateChunk chunk = StateChunk.of(table, keys, values);
            digest.accept(chunk);
            consumer.accept(chunk);
            keys.clear();
            values.clear();
            bytes = 0;
        }
    }
}
