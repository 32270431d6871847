package io.fluxkeeper.core.state;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.session.EndedSession;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.RecordedReplies;
import io.fluxkeeper.core.session.Session;
import io.fluxkeeper.core.session.SessionTable;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.UnsupportedStateVersionException;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.undo.UndoLog;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.watch.ChangeLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Builds a state from stored rows and validates each row. Errors are deferred: {@link #finish} throws the first one. A
 * row in an unknown format may be corrupt, or may have been written by another release. If the state's digest matches,
 * the rows are intact, so the error is reported as an unsupported version.
 */
final class StateLoader implements StateMachine.Loader {
    private ZnodeTree tree = ZnodeTree.toRestore();
    private final ZnodeKeyDecoder znodeKeys = new ZnodeKeyDecoder();
    private final Set<SessionId> owners = new TreeSet<>();
    private final TreeMap<String, Long> settings = new TreeMap<>();

    /** The loaded sessions. They are buffered because the session table needs the settings, which are loaded later. */
    private final List<StoredSession> sessions = new ArrayList<>();

    private final List<Reply> replies = new ArrayList<>();
    private final List<EndedSession> ended = new ArrayList<>();

    /** The settings to use if the store is empty. */
    private final EnsembleSettings initialSettings;

    private final int supportedVersion;

    /**
     * The change log; null until its first row is loaded. It cannot be created up front, because its limits come from
     * the stored settings.
     */
    private @Nullable ChangeLog changes;

    private final UndoLog undo = new UndoLog(StateRows::hashOfUndo);

    private long digest;
    private boolean empty = true;
    private @Nullable String firstError;

    /**
     * Describes the first row with an unknown format; null if there is none. Once it is set, later rows are hashed for
     * the digest, but only settings are still decoded.
     */
    private @Nullable String unknown;

    private record StoredSession(Session session, long hash) {}

    private record Reply(SessionId session, long cxid, byte[] encoded, long hash) {}

    private final LocalState local;

    StateLoader(EnsembleSettings initialSettings, int supportedVersion, LocalState local) {
        this.initialSettings = initialSettings;
        this.supportedVersion = supportedVersion;
        this.local = local;
    }

    @Override
    public void accept(StateTable table, String key, byte[] value) {
        empty = false;
        if (table == StateTable.CHANGES && changes == null) {
            createChangeLog();
        }
        // The two logs hash their rows later. A blob is covered by the hash of the row that references it.
        long hash = table == StateTable.CHANGES || table == StateTable.UNDO || table == StateTable.VALUES
                ? 0
                : RowHash.ofRow(
                        table == StateTable.ZNODES ? znodeKeys.next(key) : RowHash.ofKey(table, key),
                        value,
                        value.length);
        digest += hash;
        boolean readable = firstError == null && unknown == null;
        try {
            if (readable || table == StateTable.SETTINGS) {
                // Settings are decoded even after an error, because they contain the semantics version.
                String problem = restore(table, key, value, hash);
                firstError = firstError != null || problem == null ? firstError : where(table, key) + problem;
            } else if (table == StateTable.CHANGES || table == StateTable.UNDO) {
                digest += StateDigest.hashOf(table, key, value);
            }
        } catch (UnknownFormatException e) {
            unknown = where(table, key) + e.getMessage();
        } catch (MalformedBytesException | IllegalArgumentException e) { // e.g. an invalid number or path
            firstError = firstError != null ? firstError : where(table, key) + e.getMessage();
        }
    }

    private static String where(StateTable table, String key) {
        return "row " + table.keyOf(key) + " of " + table + ": ";
    }

    @Override
    public StateMachine finish(StateMeta meta) throws DamagedStateException, UnsupportedStateVersionException {
        String otherVersion = digest == meta.digest() ? checkVersion() : null;
        if (otherVersion != null) {
            throw new UnsupportedStateVersionException(otherVersion);
        }
        if (firstError != null) {
            throw new DamagedStateException(firstError);
        }
        if (digest != meta.digest()) {
            throw new DamagedStateException("state digest mismatch: computed " + StateRows.hex(digest) + ", expected "
                    + StateRows.hex(meta.digest()) + " at zxid " + meta.applied());
        }
        if (empty) {
            StateMachine emptyState = new StateMachine(initialSettings, meta.applied(), supportedVersion);
            emptyState.changes().mark(local.lastChange());
            return emptyState;
        }
        Long time = settings.remove(StateMachine.TIME_SETTING);
        if (time == null) {
            throw new DamagedStateException("setting " + StateMachine.TIME_SETTING + " is missing");
        }
        SessionTable table = new SessionTable(restoredSettings());
        ChangeLog log = changes == null ? emptyLog(table.settings()) : changes;
        String inconsistency = restoreSessions(table);
        inconsistency = inconsistency != null ? inconsistency : tree.findInconsistency();
        inconsistency = inconsistency != null ? inconsistency : strayEphemerals(table);
        if (inconsistency != null) {
            throw new DamagedStateException(inconsistency);
        }
        return new StateMachine(
                tree, table, log, undo, new StateRows(digest - undo.digest()), meta.applied(), time, supportedVersion);
    }

    private @Nullable String restore(StateTable table, String key, byte[] value, long hash) {
        switch (table) {
            case ZNODES -> {
                return restoreZnode(znodeKeys.path(), Znode.decode(value), hash);
            }
            case SESSIONS ->
                sessions.add(new StoredSession(Session.decode(new SessionId(hex(key, 0, 16)), value), hash));
            case REPLIES -> {
                if (key.length() != 32) {
                    return "the row key must have 32 hexadecimal digits, but has " + key.length();
                }
                replies.add(
                        new Reply(new SessionId(hex(key, 0, 16)), hex(key, 16, 32), RecordedReplies.pack(value), hash));
            }
            case ENDED -> ended.add(EndedSession.decode(new Zxid(hex(key, 0, 16)), value));
            case SETTINGS -> {
                BinaryReader in = new BinaryReader(value);
                settings.put(key, in.readLong());
                in.requireEnd();
            }
            case CHANGES -> digest += Objects.requireNonNull(changes).restore(key, value, StateRows::hashOfChanges);
            case UNDO -> {
                digest += StateDigest.hashOf(table, key, value);
                undo.restore(key, value);
            }
            case VALUES -> {
                if (value.length == 0) {
                    tree.values().markLost(BlobRef.ofKey(key));
                }
            }
        }
        return null;
    }

    private @Nullable String restoreZnode(String path, Znode znode, long hash) {
        if (znode.isEphemeral()) {
            owners.add(znode.ephemeralOwner());
        }
        if (!tree.isExcerpt() && tree.heapBytes() + tree.cacheBytes() > local.freeBytes()) {
            tree = tree.excerpt(local.recentPaths());
        }
        return tree.restore(path, znode, hash);
    }

    /** Returns null if this release supports the state's semantics version and row formats; otherwise the reason. */
    private @Nullable String checkVersion() {
        TreeMap<String, Long> ensembleSettings = new TreeMap<>(settings);
        ensembleSettings.remove(StateMachine.TIME_SETTING);
        String settingsError = EnsembleSettings.checkSupported(ensembleSettings, supportedVersion);
        if (settingsError != null) {
            return settingsError;
        }
        return unknown == null ? null : "has a row that this version cannot read (" + unknown + ")";
    }

    /** Creates the change log, once all settings are loaded. */
    private void createChangeLog() {
        if (firstError != null || unknown != null) {
            return;
        }
        try {
            changes = emptyLog(settingsOfRows());
        } catch (IllegalArgumentException | ArithmeticException e) {
            firstError = "invalid ensemble settings: " + e.getMessage();
        }
    }

    private EnsembleSettings settingsOfRows() {
        TreeMap<String, Long> rows = new TreeMap<>(settings);
        rows.remove(StateMachine.TIME_SETTING);
        return EnsembleSettings.ofNames(rows);
    }

    private EnsembleSettings restoredSettings() throws DamagedStateException {
        try {
            return settingsOfRows();
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new DamagedStateException("invalid ensemble settings: " + e.getMessage());
        }
    }

    private ChangeLog emptyLog(EnsembleSettings of) {
        ChangeLog log = StateMachine.emptyLog(of);
        log.mark(local.lastChange());
        return log;
    }

    private @Nullable String restoreSessions(SessionTable table) {
        sessions.forEach(stored -> table.restore(stored.session, stored.hash));
        for (Reply reply : replies) {
            String problem = table.restoreReply(reply.session, reply.cxid, reply.encoded, reply.hash);
            if (problem != null) {
                return problem;
            }
        }
        ended.forEach(table::restoreEnded);
        return null;
    }

    private @Nullable String strayEphemerals(SessionTable table) {
        for (SessionId owner : owners) {
            if (table.get(owner) == null) {
                return "session " + owner + " owns ephemeral znodes but does not exist";
            }
        }
        return null;
    }

    private static long hex(String key, int from, int to) {
        if (key.length() < to) {
            throw new MalformedBytesException(
                    "the row key must have " + to + " hexadecimal digits, but has " + key.length());
        }
        return java.util.HexFormat.fromHexDigitsToLong(key, from, to);
    }
}
