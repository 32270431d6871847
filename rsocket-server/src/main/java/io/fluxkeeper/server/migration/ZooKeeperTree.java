package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.tree.WriteAuthorizer;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Acl;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A ZooKeeper tree, rebuilt from a snapshot and the transactions after it. ZooKeeper's snapshots are fuzzy: they may
 * already contain some of those transactions, so replay must be idempotent.
 */
final class ZooKeeperTree {
    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int SET_DATA = 5;
    private static final int SET_ACL = 7;
    private static final int MULTI = 14;
    private static final int CREATE_2 = 15;
    private static final int RECONFIG = 16;
    private static final int CREATE_CONTAINER = 19;
    private static final int DELETE_CONTAINER = 20;
    private static final int CREATE_TTL = 21;
    private static final int CREATE_SESSION = -10;
    private static final int CLOSE_SESSION = -11;
    private static final int ERROR = -1;

    final Map<String, ZooKeeperZnode> znodes = new HashMap<>();

    /** The timeout of each session, in milliseconds. */
    final Map<Long, Integer> sessions = new HashMap<>();

    /** The paths of the znodes by their owner field. After a fuzzy snapshot, some may have another owner. */
    private final Map<Long, Set<String>> owned = new HashMap<>();

    /** The existing znodes that were created or written since {@link #trackChanges}; null before that call. */
    private @Nullable Set<String> changed;

    /** The zxid of the last transaction applied. */
    long last;

    /** The {@link TreeDigest} that ZooKeeper logged for this tree; null if it logged none. */
    @Nullable Long loggedDigest;

    /** Creates the tree of a new server. */
    ZooKeeperTree() {
        ZnodeTree.BUILT_IN.forEach(path -> znodes.put(path, ZooKeeperZnode.created(new byte[0], null, 0, 0, 0)));
    }

    void put(String path, ZooKeeperZnode znode) {
        znodes.put(path, znode);
        noteChange(path);
        if (znode.hasOwner()) {
            owned.computeIfAbsent(znode.owner, session -> new HashSet<>()).add(path);
        }
    }

    void trackChanges() {
        changed = new HashSet<>();
    }

    /** Returns the znodes changed since {@link #trackChanges}, their ancestors and all sessions; null without that call. */
    @Nullable ZooKeeperTree changes() {
        if (changed == null) {
            return null;
        }
        ZooKeeperTree part = new ZooKeeperTree();
        part.sessions.putAll(sessions);
        for (String leaf : changed) {
            for (String path = leaf; path != null && znodes.containsKey(path); path = parentOf(path)) {
                part.znodes.put(path, znodes.get(path));
            }
        }
        return part;
    }

    /** Returns the znode that a transaction is about to change; null if it does not exist. */
    private @Nullable ZooKeeperZnode toChange(String path) {
        ZooKeeperZnode znode = znodes.get(path);
        if (znode != null) {
            noteChange(path);
        }
        return znode;
    }

    private void noteChange(String path) {
        if (changed != null) {
            changed.add(path);
        }
    }

    /** Returns the largest number of ephemeral znodes that one session owns. */
    int mostEphemerals() {
        return sessions.keySet().stream()
                .mapToInt(id -> owned.getOrDefault(id, Set.of()).size())
                .max()
                .orElse(0);
    }

    /** Returns the highest zxid in any znode's stat. */
    long highestZxid() {
        return logged().mapToLong(znode -> Math.max(znode.mzxid, znode.pzxid))
                .max()
                .orElse(0);
    }

    ZooKeeperZnode lastModified() {
        return logged().max(Comparator.comparingLong(znode -> znode.mzxid)).orElseThrow();
    }

    /** Returns all znodes except {@code /zookeeper/config}, which each server updates without logging a transaction. */
    private Stream<ZooKeeperZnode> logged() {
        ZooKeeperZnode config = znodes.get(WriteAuthorizer.CONFIG);
        return znodes.values().stream().filter(znode -> znode != config);
    }

    /** Applies one transaction from the log. */
    void apply(long zxid, long timeMillis, long session, int type, JuteFileReader record) throws IOException {
        last = Math.max(last, zxid);
        boolean failed = false;
        switch (type) {
            case ERROR -> failed = true;
            case MULTI -> failed = !multi(zxid, timeMillis, session, record);
            case CREATE_SESSION -> sessions.put(session, record.readInt());
            case CLOSE_SESSION -> close(session, zxid, record);
            default -> operation(zxid, timeMillis, session, type, record);
        }
        if (!failed) {
            loggedDigest = TreeDigest.read(record);
        }
    }

    /**
     * Closes a session and deletes its ephemeral znodes. Since ZooKeeper 3.6, the log record lists their paths. The
     * listed paths are processed too, because a fuzzy snapshot may lack such a znode while its parent still needs
     * updating.
     */
    private void close(long session, long zxid, JuteFileReader record) throws IOException {
        sessions.remove(session);
        for (String path : Objects.requireNonNullElse(owned.remove(session), Set.<String>of())) {
            ZooKeeperZnode znode = znodes.get(path);
            if (znode != null && znode.owner == session) {
                delete(path, zxid);
            }
        }
        for (String path : record.readPathsIfAny()) {
            delete(path, zxid);
        }
    }

    /**
     * Applies a multi, or returns false if the multi had failed. ZooKeeper logs a failed multi with an error record in
     * place of the failed operation.
     */
    private boolean multi(long zxid, long timeMillis, long session, JuteFileReader record) throws IOException {
        int count = record.readCount();
        int[] types = new int[count];
        byte[][] parts = new byte[count][];
        for (int i = 0; i < count; i++) {
            types[i] = record.readInt();
            byte[] bytes = record.readBytes();
            parts[i] = bytes == null ? new byte[0] : bytes;
            if (types[i] == ERROR) {
                return false;
            }
        }
        for (int i = 0; i < count; i++) {
            operation(zxid, timeMillis, session, types[i], new JuteFileReader(parts[i]));
        }
        return true;
    }

    private void operation(long zxid, long timeMillis, long session, int type, JuteFileReader record)
            throws IOException {
        switch (type) {
            case CREATE, CREATE_2 -> {
                String path = record.readText();
                byte[] data = record.readBytes();
                List<Acl> acl = record.readAcl();
                long owner = record.readBoolean() ? session : 0;
                create(path, ZooKeeperZnode.created(data, acl, zxid, timeMillis, owner), record.readInt());
            }
            case CREATE_CONTAINER, CREATE_TTL -> {
                String path = record.readText();
                byte[] data = record.readBytes();
                List<Acl> acl = record.readAcl();
                int parentCreates = record.readInt();
                long owner = type == CREATE_TTL
                        ? ZooKeeperZnode.ownerOfTtl(record.readLong())
                        : ZooKeeperZnode.ownerOfContainer();
                create(path, ZooKeeperZnode.created(data, acl, zxid, timeMillis, owner), parentCreates);
            }
            case DELETE, DELETE_CONTAINER -> delete(record.readText(), zxid);
            case SET_DATA, RECONFIG -> {
                ZooKeeperZnode znode = toChange(record.readText());
                byte[] data = record.readBytes();
                int version = record.readInt();
                if (znode != null) {
                    znode.data = data;
                    znode.version = version;
                    znode.mzxid = zxid;
                    znode.mtime = timeMillis;
                }
            }
            case SET_ACL -> {
                ZooKeeperZnode znode = toChange(record.readText());
                List<Acl> acl = record.readAcl();
                int aversion = record.readInt();
                if (znode != null) {
                    znode.acl = acl;
                    znode.aversion = aversion;
                }
            }
            default -> {} // a check changes no znode
        }
    }

    private void create(String path, ZooKeeperZnode created, int parentCreates) {
        ZooKeeperZnode parent = znodes.get(parentOf(path));
        if (parent == null) {
            // The parent was deleted later, and the fuzzy snapshot already reflects that deletion.
            return;
        }
        int creates = parentCreates == -1 ? parent.creates + 1 : parentCreates;
        if (creates > parent.creates) {
            parent.creates = creates;
            parent.pzxid = created.czxid;
        }
        put(path, created); // safe to overwrite: the log has all later changes to the znode
    }

    /**
     * Deletes the znode and advances its parent's pzxid. The parent is updated even if the znode is already missing,
     * because a fuzzy snapshot may have captured the parent before the deletion, but the parent's children after the
     * deletion.
     */
    private void delete(String path, long zxid) {
        ZooKeeperZnode deleted = znodes.remove(path);
        if (changed != null) {
            changed.remove(path);
        }
        Set<String> ofOwner = deleted == null ? null : owned.get(deleted.owner);
        if (ofOwner != null) {
            ofOwner.remove(path);
        }
        ZooKeeperZnode parent = znodes.get(parentOf(path));
        if (parent != null) {
            parent.pzxid = Math.max(parent.pzxid, zxid);
        }
    }

    static @Nullable String parentOf(String path) {
        int slash = path.lastIndexOf('/');
        return path.equals("/") ? null : slash == 0 ? "/" : path.substring(0, slash);
    }
}
