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
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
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

    /** The number of ephemeral znodes skipped. */
    int ephemerals;

    /** The most that the setting accepts. */
    private static final Duration SESSION_TIMEOUT_MAX = Duration.ofHours(24);

    private static final class Entry {
        final String path;
        final String key;
        final ZooKeeperZnode znode;
        int children;

        /** Null unless the peers will keep the value on disk. */
        @Nullable BlobRef blob;

        Entry(String path, ZooKeeperZnode znode) {
            this.path = path;
            this.key = StateTable.ZNODES.storedKey(path);
            this.znode = znode;
        }

        boolean isParentOf(String child) {
            int slash = child.lastIndexOf('/');
            return slash == 0 ? path.length() == 1 : slash == path.length() && child.startsWith(path);
        }
    }

    /** All znodes, in the order of their storage keys. */
    private final List<Entry> all;

    /** The imported znodes, in the order of their storage keys. */
    private final List<Entry> kept = new ArrayList<>();

    /** The last imported znode and its ancestors. Subtrees are contiguous, so the next znode's parent is among them. */
    private final Deque<Entry> ancestors = new ArrayDeque<>();

    private final Map<Long, Integer> sessions;

    /** All of ZooKeeper's sessions, whether or not they are kept. */
    private final Map<Long, Integer> liveSessions;

    private final TreeMap<BlobRef, byte[]> blobs = new TreeMap<>();
    private final long last;
    private long bytes;
    private long pathChars;
    private long newest;

    /** Leaves out the sessions and their ephemeral znodes. */
    ZooKeeperConversion(ZooKeeperTree tree) {
        this(tree, Map.of());
    }

    /** @param sessions the timeouts of the sessions to keep, by ZooKeeper's id */
    ZooKeeperConversion(ZooKeeperTree tree, Map<Long, Integer> sessions) {
        this.last = tree.last;
        this.sessions = sessions;
        this.liveSessions = tree.sessions;
        this.all = tree.znodes.entrySet().stream()
                .map(each -> new Entry(each.getKey(), each.getValue()))
                .sorted(Comparator.comparing(entry -> entry.key)) // puts each parent before its children
                .toList();
        all.forEach(this::convert);
        sessions.keySet().stream()
                .filter(id -> !ZooKeeperSessions.canKeep(id))
                .forEach(id -> problems.add("session " + ZxidFormat.hex(id)
                        + ": its id cannot be kept; reboot the server that issued it, and restart its client"));
    }

    private void convert(Entry entry) {
        String path = entry.path;
        ZooKeeperZnode znode = entry.znode;
        if (znode.isEphemeral(liveSessions.keySet()) && !sessions.containsKey(znode.owner)) {
            ephemerals++;
            return;
        }
        Entry parent = importedParentOf(path);
        if (parent == null && rejected.contains(ZooKeeperTree.parentOf(path))) {
            rejected.add(path);
            return;
        }
        String why =
                parent == null && !path.equals("/") ? "the parent znode is not imported" : importProblem(path, znode);
        if (why == null) {
            keep(entry, parent);
        } else if (ZnodeTree.BUILT_IN.contains(path)) {
            throw new IllegalArgumentException(path + " cannot be imported or skipped: " + why);
        } else {
            rejected.add(path);
            problems.add(path + ": " + why);
        }
    }

    private @Nullable Entry importedParentOf(String path) {
        for (Entry ancestor : ancestors) {
            if (ancestor.isParentOf(path)) {
                return ancestor;
            }
        }
        return null;
    }

    private void keep(Entry entry, @Nullable Entry parent) {
        String path = entry.path;
        ZooKeeperZnode znode = entry.znode;
        if (parent != null) {
            parent.children++;
            while (!parent.equals(ancestors.peek())) {
                ancestors.pop();
            }
        }
        ancestors.push(entry);
        kept.add(entry);
        byte[] data = Objects.requireNonNullElse(znode.data, new byte[0]);
        bytes += path.length() + data.length;
        pathChars += path.length();
        newest = Math.max(newest, Math.max(znode.ctime, znode.mtime));
        if (EntryBlobs.isBlob(path, data)) {
            entry.blob = addBlob(znode.mzxid, data);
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
    private static @Nullable String importProblem(String path, ZooKeeperZnode znode) {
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

    List<String> pathWarnings() {
        PathWarnings warnings = new PathWarnings();
        all.forEach(entry -> warnings.check(entry.path, entry.znode.isEphemeral(liveSessions.keySet())));
        return warnings.lines();
    }

    LargestWrite largestWrite() {
        LargestWrite largest = new LargestWrite();
        kept.forEach(entry -> largest.add(entry.path, entry.znode.data == null ? 0 : entry.znode.data.length));
        return largest;
    }

    int znodes() {
        return kept.size();
    }

    int meanPathLength() {
        return (int) ((pathChars + znodes() - 1) / znodes());
    }

    /** Returns the total size of the imported paths and values. */
    long bytes() {
        return bytes;
    }

    /** Estimates the tree's heap use, as counted against {@code replica.treeBytesMax}. */
    long heapBytes() {
        return kept.stream()
                .mapToLong(entry -> ZnodeTree.heapBytesOf(entry.path, znode(entry)))
                .sum();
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
        out.write(backup.end(read(chunk -> out.write(backup.chunk(chunk)), backupSettings())));
    }

    /** A restore waits out the longest timeout that the settings allow, which must cover the sessions that were left out. */
    EnsembleSettings backupSettings() {
        long longest = liveSessions.values().stream()
                .mapToLong(Integer::longValue)
                .max()
                .orElse(0);
        return settings(
                longest > EnsembleSettings.DEFAULT.sessionTimeoutMillisMax()
                        ? Map.of("sessionTimeoutMillisMax", Math.min(longest, SESSION_TIMEOUT_MAX.toMillis()))
                        : Map.of());
    }

    StateMeta read(BackupReader.ChunkConsumer consumer, EnsembleSettings settings) throws IOException {
        Rows rows = new Rows(consumer);
        for (Entry entry : kept) {
            BinaryWriter row = new BinaryWriter();
            znode(entry).writeTo(row);
            rows.add(StateTable.ZNODES, entry.key, row.toByteArray());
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
        TreeMap<String, Long> settingRows = new TreeMap<>(settings.byName());
        settingRows.put(StateMachine.TIME_SETTING, newest);
        for (Map.Entry<String, Long> each : settingRows.entrySet()) {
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

    private Znode znode(Entry entry) {
        String path = entry.path;
        ZooKeeperZnode old = entry.znode;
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
                old.isEphemeral(liveSessions.keySet()) ? ZooKeeperSessions.fromWire(old.owner) : SessionId.NONE,
                data == null ? 0 : data.length,
                entry.children,
                new Zxid(old.pzxid));
        Znode znode =
                Znode.imported(data, old.acl, stat, old.creates, old.isContainer(), old.ttl(liveSessions.keySet()));
        BlobRef ref = entry.blob;
        return ref == null ? znode : znode.withBlobRef(ref);
    }

    static EnsembleSettings settings(Map<String, Long> changedSettings) {
        TreeMap<String, Long> changes =
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()));
        changes.put(SettingDefinition.ENFORCE_ACLS, 1L);
        changes.putAll(changedSettings);
        return EnsembleSettings.DEFAULT.with(changes);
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
