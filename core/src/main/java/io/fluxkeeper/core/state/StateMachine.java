package io.fluxkeeper.core.state;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.ServerReply.WriteReply;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.LiveSession;
import io.fluxkeeper.core.session.Session;
import io.fluxkeeper.core.session.SessionTable;
import io.fluxkeeper.core.store.BlockPlaceholder;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.StateVisitor;
import io.fluxkeeper.core.store.UnsupportedStateVersionException;
import io.fluxkeeper.core.tree.EffectiveIdentities;
import io.fluxkeeper.core.tree.EntryBlobs;
import io.fluxkeeper.core.tree.Quotas;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.undo.UndoLog;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.value.ChecksummedBytes;
import io.fluxkeeper.core.watch.ChangeLog;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state: the tree and the sessions. {@link #apply} depends only on the entry and the state, so all peers
 * reach the same result. It first computes a transaction's changes and then installs them. A failure while computing
 * gives {@code SYSTEM_ERROR} on every peer; a failure while installing is thrown and stops the peer.
 */
public final class StateMachine {
    /** The key of the row that holds {@link #lastTimeMillis}. */
    public static final String TIME_SETTING = "lastTimeMillis";

    /** The size limit for a listing when the caller of {@link #read} gives none. */
    private static final int REPLY_BYTES_MAX = 1 << 20;

    private ZnodeTree tree;
    private final SessionTable sessions;
    private final ChangeLog changes;
    private final UndoLog undo;
    private final StateRows rows;
    private final int supportedVersion;
    private final Reader reader = new Reader(List.of(Identity.SUPER));
    private final Lookahead lookahead = new Lookahead();
    private Zxid applied;
    private long lastTimeMillis;

    /** Whether the initial rows (built-in znodes and settings) still have to be generated for the store. */
    private boolean initialRowsDue;

    /** A new, empty state. */
    public StateMachine() {
        this(EnsembleSettings.DEFAULT);
    }

    /**
     * A new, empty state.
     *
     * @param initialSettings the initial settings; must be the same on all peers
     */
    public StateMachine(EnsembleSettings initialSettings) {
        this(initialSettings, Zxid.ZERO);
    }

    /**
     * Creates an empty state whose last applied zxid is {@code applied}. Its digest is 0, like that of an empty store.
     * The first transaction adds the rows for the built-in znodes and the settings.
     */
    public StateMachine(EnsembleSettings initialSettings, Zxid applied) {
        this(initialSettings, applied, SemanticsVersion.known());
    }

    /** @param supportedVersion the newest semantics version that this state machine supports */
    StateMachine(EnsembleSettings initialSettings, Zxid applied, int supportedVersion) {
        this(
                ZnodeTree.withBuiltIns(),
                new SessionTable(initialSettings),
                emptyLog(initialSettings),
                new UndoLog(StateRows::hashOfUndo),
                new StateRows(0),
                applied,
                0,
                supportedVersion);
        initialRowsDue = true;
    }

    /** Creates a state machine from components that were loaded from a store. */
    StateMachine(
            ZnodeTree tree,
            SessionTable sessions,
            ChangeLog changes,
            UndoLog undo,
            StateRows rows,
            Zxid applied,
            long lastTimeMillis,
            int supportedVersion) {
        this.tree = tree;
        this.sessions = sessions;
        this.changes = changes;
        this.undo = undo;
        this.rows = rows;
        this.applied = applied;
        this.lastTimeMillis = lastTimeMillis;
        this.supportedVersion = supportedVersion;
        undo.configure(
                sessions.settings().semanticsVersion(),
                sessions.settings().undoMillis(),
                sessions.settings().undoBytesMax());
    }

    /** Announces the payloads that {@link #apply} will get next, in order. This only makes it faster. */
    public void lookAhead(List<byte[]> payloads) {
        lookahead.read(payloads, tree);
    }

    /** Applies a log entry whose checksum is not known yet. */
    public Applied apply(Zxid zxid, byte[] payload) {
        return apply(zxid, ChecksummedBytes.of(payload));
    }

    /**
     * Applies the next log entry. The same state and payload give the same result on every peer. An empty payload is a
     * no-op, which consensus uses to fill a gap in the log.
     *
     * @throws UnknownFormatException if a newer release wrote the entry; other peers apply it, so this peer must stop
     */
    public Applied apply(Zxid zxid, ChecksummedBytes payload) {
        Invariant.check(zxid.isAfter(applied), "cannot apply %s: %s is already applied", zxid, applied);
        Zxid before = applied;
        applied = zxid;
        if (initialRowsDue) {
            addInitialRows();
        }
        if (payload.bytes().length == 0) {
            return execution(zxid, payload).noOp();
        }
        boolean large = payload.bytes().length > BlobRef.LENGTH_MIN && leavesValuesInJournal();
        EntryBlobs values = large ? new EntryBlobs(zxid, payload) : null;
        Transaction transaction = lookahead.take(payload.bytes());
        try {
            if (transaction == null) {
                BinaryReader in = new BinaryReader(payload.bytes());
                transaction = TransactionCodec.decode(values == null ? in : in.withArrayListener(values));
            }
            requireKnown(transaction);
        } catch (UnknownFormatException newer) {
            throw new UnknownFormatException(
                    "The log entry at " + zxid + " has a format that this version cannot read (" + newer.getMessage()
                            + "): start a newer version.");
        } catch (MalformedBytesException e) {
            return execution(zxid, payload).refused(null, e);
        }
        long beforeMillis = lastTimeMillis;
        advanceTime(transaction.timeMillis());
        undo.begin(zxid, lastTimeMillis, before, beforeMillis, tree);
        return execution(zxid, payload).run(transaction, values);
    }

    /** Whether newly written large values are kept in the journal as blobs. */
    public boolean leavesValuesInJournal() {
        return follows(Rule.VALUES_IN_JOURNAL);
    }

    /** Whether a placeholder may stand in for a lost block. */
    public boolean allowsPlaceholders() {
        return follows(Rule.BLOCK_PLACEHOLDERS);
    }

    /** Whether execution checks the ACL of a deleted znode, and not only its parent's. */
    public boolean protectsChildren() {
        return follows(Rule.PROTECTED_CHILDREN);
    }

    boolean follows(Rule rule) {
        return rule.holdsAt(semanticsVersion());
    }

    /** Whether clients may be served from this state; see {@link SemanticsVersion#OLDEST_SERVED}. */
    public boolean isServable() {
        return semanticsVersion() >= SemanticsVersion.OLDEST_SERVED;
    }

    /** Whether the znodes of the users and of the member list are the service's. In an older state, they are a client's. */
    public boolean hasReservedPaths() {
        return follows(Rule.RESERVED_PATHS);
    }

    private void requireKnown(Transaction transaction) {
        if (transaction.body() instanceof Transaction.ChangeSettings change
                && change.semanticsVersion() > supportedVersion) {
            throw new UnknownFormatException("semantics version " + change.semanticsVersion() + " is not supported");
        }
    }

    /** Reads as the superuser, with a reply limit of 1 MiB. */
    public ServerReply read(ClientRequest.ReadRequest request) {
        return read(request, REPLY_BYTES_MAX, List.of(Identity.SUPER));
    }

    /**
     * Answers a read from the current state.
     *
     * @param replyBytesMax the size limit for the data or the listed names
     * @param identities the reader's authenticated identities
     */
    public ServerReply read(ClientRequest.ReadRequest request, int replyBytesMax, List<Identity> identities) {
        ZnodePath path = request.subject();
        if (!tree.hasAcls()
                && (path == null ? !(request instanceof ClientRequest.CheckAcl) : !Users.isWithin(path.value()))) {
            return request.readBy(reader, replyBytesMax);
        }
        ServerReply denied = path == null ? null : checkRead(path, request.permission(), identities);
        String used = path == null ? null : QuotaPaths.usedIn(path.value());
        if (denied == null && used != null) {
            // Reading quota usage needs ADMIN, because the usage includes znodes that the client may not read.
            denied = checkRead(new ZnodePath(used), Acl.ADMIN, identities);
        }
        ServerReply reply = denied == null ? request.readBy(new Reader(identities), replyBytesMax) : denied;
        return reply instanceof ServerReply.Access access && sessions.enforcesAcls()
                ? withoutSecrets(access, identities)
                : reply;
    }

    private final class Reader implements ClientRequest.Reader<ServerReply> {
        private final List<Identity> readerIdentities;

        /** @param readerIdentities the reader's authenticated identities, for reads whose result depends on them */
        Reader(List<Identity> readerIdentities) {
            this.readerIdentities = readerIdentities;
        }

        @Override
        public ServerReply onMultiRead(ClientRequest.MultiRead request, int bytesMax) {
            return new CombinedReads(StateMachine.this, readerIdentities).all(request, bytesMax);
        }

        @Override
        public ServerReply onListChildren(ClientRequest.ListChildren request, int bytesMax) {
            Znode parent = tree.get(request.path().value());
            return parent == null
                    ? missing(request.path())
                    : new CombinedReads(StateMachine.this, readerIdentities).list(request, parent.stat(), bytesMax);
        }

        @Override
        public ServerReply onGetData(ClientRequest.GetData request, int bytesMax) {
            return data(request, bytesMax);
        }

        @Override
        public ServerReply onExists(ClientRequest.Exists request, int bytesMax) {
            Znode znode = visibleZnode(request.path());
            return new ServerReply.Existence(applied, znode == null ? null : znode.stat());
        }

        @Override
        public ServerReply onChildren(ClientRequest.Children request, int bytesMax) {
            return children(request, bytesMax);
        }

        @Override
        public ServerReply onGetAcl(ClientRequest.GetAcl request, int bytesMax) {
            Znode znode = visibleZnode(request.path());
            return znode == null
                    ? missing(request.path())
                    : new ServerReply.Access(
                            applied, znode.acl(), znode.stat(), znode.isContainer(), znode.ttlMillis());
        }

        @Override
        public ServerReply onCheckAcl(ClientRequest.CheckAcl request) {
            return new AclCheck(StateMachine.this, request, EffectiveIdentities.of(readerIdentities, tree)).reply();
        }

        @Override
        public ServerReply onListOwned(ClientRequest.ListOwned request, int bytesMax) {
            return new CombinedReads(StateMachine.this, readerIdentities).owned(request, bytesMax);
        }

        @Override
        public ServerReply onSync(ClientRequest.Sync request, int bytesMax) {
            return new ServerReply.Synced(applied);
        }
    }

    /** Whether ACLs are enforced. */
    public boolean enforcesAcls() {
        return sessions.enforcesAcls();
    }

    /** The number of paths that exceed their soft quota. */
    public int quotasExceeded() {
        return tree.quotas().exceededCount();
    }

    /** Whether any user account exists. If so, only operators may perform administrative actions. */
    public boolean hasUsers() {
        Znode users = hasReservedPaths() ? tree.get(Users.PATH) : null;
        return users != null && users.numChildren() > 0;
    }

    /**
     * Returns an error if the client lacks the permission on the znode; null if access is allowed or the znode is
     * absent.
     */
    public @Nullable ServerReply checkRead(ZnodePath path, int permission, List<Identity> identities) {
        if (Users.isWithin(path.value())
                && !AccessRules.isSuper(identities)) { // do not even reveal whether the user exists
            return Refused.at(applied, ErrorCode.NO_AUTH, path.value(), "only operators may read " + Users.PATH);
        }
        Znode znode = tree.get(path.value());
        return znode == null
                        || AccessRules.allow(
                                znode.acl(),
                                permission,
                                EffectiveIdentities.of(identities, tree),
                                sessions.enforcesAcls())
                ? null
                : Refused.at(
                        applied,
                        ErrorCode.NO_AUTH,
                        path.value(),
                        "permission denied: the ACL of " + path + " does not grant "
                                + (permission == Acl.ADMIN ? "ADMIN" : "READ"));
    }

    /** Whether a client with these identities may read the znode. */
    public boolean mayRead(Znode znode, List<Identity> identities) {
        return AccessRules.allow(
                znode.acl(), Acl.READ, EffectiveIdentities.of(identities, tree), sessions.enforcesAcls());
    }

    /** Hides password digests from clients without ADMIN permission, since a digest allows offline guessing. */
    private ServerReply withoutSecrets(ServerReply.Access access, List<Identity> identities) {
        List<Acl> acl = access.acl();
        return acl == null || AccessRules.allow(acl, Acl.ADMIN, EffectiveIdentities.of(identities, tree))
                ? access
                : new ServerReply.Access(
                        access.zxid(),
                        acl.stream().map(Acl::withoutSecret).toList(),
                        access.stat(),
                        access.container(),
                        access.ttlMillis());
    }

    /**
     * Lists a znode's children as they were at an earlier time, even if the znode has since been deleted.
     *
     * @param created the children created since that time
     * @param deleted the children deleted since that time
     */
    public ZnodeTree.Listing childrenBefore(
            ZnodePath path,
            @Nullable String after,
            int limit,
            int replyBytesMax,
            Set<String> created,
            NavigableSet<String> deleted) {
        return tree.childrenBefore(path.value(), after, limit, replyBytesMax, created, deleted);
    }

    public Zxid applied() {
        return applied;
    }

    /** The semantics version under which the next transaction is applied. */
    public int semanticsVersion() {
        return sessions.settings().semanticsVersion();
    }

    /** The newest semantics version that this release supports. */
    public int supportedVersion() {
        return supportedVersion;
    }

    /** The current ensemble settings. */
    public EnsembleSettings settings() {
        return sessions.settings();
    }

    /** The approximate number of dirty rows that {@link #takeChanges} would return. */
    public int dirtyRowCount() {
        return rows.count() + tree.dirtyRowCount();
    }

    /** The maximum number of znode rows that one checkpoint may change; see {@link MemoryBudgets#checkpointRowsMax}. */
    public int checkpointRowsMax() {
        MemoryBudgets budgets = MemoryBudgets.ofThisJvm();
        long loan = budgets.sessionLoan(sessionCount(), tree.heapBytes());
        return budgets.checkpointRowsMax(tree.heapBytes() + loan, tree.rowBytes());
    }

    /** The size of the dirty rows in bytes. */
    public long dirtyBytes() {
        return rows.bytes() + tree.dirtyBytes() + sessions.dirtyBytes() + undo.dirtyBytes();
    }

    /** Returns the row changes since the last call, in order, for the store. */
    public List<StateChange> takeChanges() {
        tree.flushRows(rows);
        sessions.flushReplyRows(rows);
        undo.flushRows(rows::changed);
        return rows.takeChanges();
    }

    /**
     * The size of the finished blocks of the change log and the undo log. These blocks can be flushed before the other rows. The
     * size is included in {@link #dirtyBytes}.
     */
    public long fullBlockBytes() {
        return rows.fullBlockBytes() + undo.newBlockBytes();
    }

    /**
     * Removes and returns the blocks that {@link #fullBlockBytes} counts.
     *
     * @param flushed the state's metadata at the last call of {@link #takeChanges}
     */
    public StateDelta takeFullBlocks(StateMeta flushed) {
        List<StateChange> blocks = new ArrayList<>(rows.takeFullBlocks(applied));
        undo.flushNewBlocks(blocks::add);
        return new StateDelta(
                flushed.applied(), flushed.chain(), flushed.digest(), blocks, 0, Integer.MAX_VALUE, applied);
    }

    /**
     * Notes that the store has committed the blocks that {@link #takeFullBlocks} returned up to this zxid.
     *
     * @param bytesKept how many bytes of the change log to keep in memory even though the store has them
     */
    public void storedAhead(Zxid zxid, long bytesKept) {
        changes.storedAhead(zxid, bytesKept);
        undo.storedAhead(zxid);
    }

    /** Reads about {@code rowsMax} rows for a new state file. Call right after {@link #takeChanges}. */
    public StateSlice slice(StateSlice.Position from, int rowsMax) {
        return initialRowsDue
                ? new StateSlice(from, List.of(), Map.of(), null)
                : new StateScan(this, sessions, rowsMax).read(from);
    }

    /** Gives up blocks of the change log and the undo log at this peer, and returns their placeholders for a new state file. */
    public StateSlice markLost(List<String> blocks) {
        List<StateChange> placeholders = new ArrayList<>();
        for (String key : blocks) {
            byte[] row = StateTable.ofBlock(key) == StateTable.UNDO
                    ? undo().markLost(key)
                    : changes().markLost(key);
            if (row != null) {
                placeholders.add(BlockPlaceholder.change(key, row));
            }
        }
        return new StateSlice(StateSlice.Position.PLACEHOLDERS, placeholders, Map.of(), null);
    }

    /** An order-independent digest of all rows. Equal states have equal digests. */
    public long digest() {
        return rows.digest() + undo.digest();
    }

    public long znodeCount() {
        return tree.size();
    }

    /** The approximate heap size of the tree. */
    public long treeBytes() {
        return tree.heapBytes();
    }

    /** The bytes of recorded replies that count against {@link EnsembleSettings#replyBytesTotalMax}. */
    public long replyBytes() {
        return sessions.replyBytes();
    }

    /** A copy of the session's current state; null if there is no such session. */
    public @Nullable SessionView session(SessionId session) {
        LiveSession found = sessions.get(session);
        return found == null ? null : View.of(found);
    }

    /** Whether the session is live, and one of the concatenated keys is its password hash. */
    public boolean mayAttach(SessionId session, byte[] keys) {
        return sessions.checkAttach(applied(), session, keys) == null;
    }

    public int sessionCount() {
        return sessions.size();
    }

    /** Copies of all live sessions, in id order. */
    public Iterable<SessionView> sessions() {
        List<SessionView> views = new ArrayList<>(sessions.size());
        for (LiveSession session : sessions.all()) {
            views.add(View.of(session));
        }
        return views;
    }

    /**
     * The recorded reply to a write of a live or recently ended session; null if the write was not applied, or its
     * reply has been acknowledged.
     */
    public @Nullable WriteReply recordedReply(SessionId session, long cxid) {
        return sessions.recordedReply(session, cxid);
    }

    /** The timestamp of the last applied transaction. {@link LogTime} derives the next one from it. */
    public long lastTimeMillis() {
        return lastTimeMillis;
    }

    /** Checks whether this state, loaded from a snapshot, contains every change in the peer's own state. */
    public Lineage lineageSince(StateMachine own) {
        Lineage byLog = changes.lineageSince(own.changes);
        if (byLog == Lineage.GOES_ON && own.applied.isAfter(own.changes.last())) {
            return Lineage.HAS_LAST_CHANGE;
        }
        boolean consistent = byLog == Lineage.UNKNOWN
                && changes.beginsAfter(own.changes.last())
                && !own.applied.isAfter(applied)
                && (!tree.isExcerpt() || changes.isMarkedAt(own.changes.last()))
                && new RecentChangesCheck(own.tree, own.applied, tree).passes(own.changes.recentPaths());
        return consistent ? Lineage.CONSISTENT : byLog;
    }

    /** Drops the tree to free memory. This state must not be read, changed or flushed afterwards. */
    public void unloadTree() {
        tree = tree.excerpt(Set.of());
    }

    /** The live tree. Callers must not modify it; only {@link #apply} does. */
    public ZnodeTree tree() {
        return tree;
    }

    /** Throws if the state is inconsistent. Scans the whole state, so it is meant for tests. */
    public void audit() {
        if (!tree.isExcerpt()) {
            tree.audit();
        }
        undo.audit();
        sessions.audit(applied);
        for (SessionId owner : tree.owners()) {
            Invariant.check(sessions.get(owner) != null, "session %s has ended but still owns znodes", owner);
        }
    }

    /** The live undo log. Callers must not modify it. */
    public UndoLog undo() {
        return undo;
    }

    /** The live change log. Callers must not modify it. */
    public ChangeLog changes() {
        return changes;
    }

    /**
     * Notes that a checkpoint covers everything up to this zxid.
     *
     * @param bytesKept how many bytes of the change log to keep in memory even though the store has them
     */
    public void committed(Zxid zxid, long bytesKept) {
        changes.committed(zxid, bytesKept);
        undo.committed(zxid);
    }

    /** Returns a loader that builds a state from a store's rows. */
    public static Loader loader() {
        return loader(EnsembleSettings.DEFAULT);
    }

    /**
     * Like {@link #loader()}.
     *
     * @param initialSettings the settings to use if the store is empty
     */
    public static Loader loader(EnsembleSettings initialSettings) {
        return loader(initialSettings, SemanticsVersion.known());
    }

    /** @param supportedVersion the newest semantics version that this release supports */
    static Loader loader(EnsembleSettings initialSettings, int supportedVersion) {
        return loader(initialSettings, supportedVersion, LocalState.NONE);
    }

    /**
     * Returns a loader for a snapshot from another peer. The heap may be too small for both the snapshot's tree and the
     * local tree. In that case the loader verifies all rows but keeps only the {@link ZnodeTree#excerpt} that {@link
     * #lineageSince} needs.
     */
    public static Loader loader(EnsembleSettings initialSettings, LocalState local) {
        return loader(initialSettings, SemanticsVersion.known(), local);
    }

    private static Loader loader(EnsembleSettings initialSettings, int supportedVersion, LocalState local) {
        return new StateLoader(initialSettings, supportedVersion, local);
    }

    static ChangeLog emptyLog(EnsembleSettings settings) {
        return new ChangeLog(settings.changeLogCountMax(), settings.changeLogBytesMax());
    }

    /** Receives every row of a stored state, in order. */
    public interface Loader extends StateVisitor {
        /**
         * Returns the loaded state.
         *
         * @throws DamagedStateException if the digest differs from the one in {@code meta}, or a row is invalid
         * @throws UnsupportedStateVersionException if the digest matches but a newer release wrote the state
         */
        StateMachine finish(StateMeta meta) throws DamagedStateException, UnsupportedStateVersionException;
    }

    /** A read-only view of a session. */
    public interface SessionView {
        SessionId id();

        long generation();

        int timeoutMillis();

        /** The last applied cxid; 0 for none. */
        long lastCxid();

        int windowMax();
    }

    private record View(SessionId id, long generation, int timeoutMillis, long lastCxid, int windowMax)
            implements SessionView {
        static View of(LiveSession live) {
            Session session = live.session();
            return new View(
                    session.id(), session.generation(), session.timeoutMillis(), live.lastCxid(), session.windowMax());
        }
    }

    private void addInitialRows() {
        initialRowsDue = false;
        tree.reportBuiltIns(rows);
        rows.settingsAdded(sessions.settings(), lastTimeMillis);
    }

    private void advanceTime(long timeMillis) {
        long next = LogTime.next(lastTimeMillis, timeMillis, semanticsVersion());
        if (next != lastTimeMillis) {
            rows.settingChanged(TIME_SETTING, lastTimeMillis, next);
            lastTimeMillis = next;
        }
    }

    private ServerReply data(ClientRequest.GetData request, int replyBytesMax) {
        String path = request.path().value();
        Znode znode = visibleZnode(request.path());
        if (znode == null) {
            return missing(request.path());
        }
        if (tree.values().isLost(znode)) {
            return Refused.at(
                    applied,
                    ErrorCode.SYSTEM_ERROR,
                    path,
                    "the data of " + path
                            + " is damaged, and no reachable peer has a copy: start the peers that are down, or overwrite"
                            + " or delete the znode");
        }
        int size = znode.dataLength();
        Integer offset = request.offset();
        if (offset == null) {
            return size <= replyBytesMax
                    ? new ServerReply.Data(applied, tree.values().of(znode), znode.stat())
                    : Refused.at(
                            applied,
                            ErrorCode.REPLY_TOO_LARGE,
                            path,
                            path + " has " + size + " bytes, which exceeds the reply limit of " + replyBytesMax
                                    + " bytes: read it in parts, using 'offset'");
        }
        if (request.mzxid() != null && !request.mzxid().equals(znode.mzxid())) {
            return Refused.at(
                    applied,
                    ErrorCode.VALUE_CHANGED,
                    path,
                    path + " changed during the read: its mzxid is now " + znode.mzxid() + ", not " + request.mzxid());
        }
        if (offset > size) {
            return Refused.at(
                    applied,
                    ErrorCode.BAD_ARGUMENTS,
                    path,
                    "'offset' must be at most the znode's data length (" + size + " bytes), but is " + offset);
        }
        int wanted = request.length() == null ? replyBytesMax : Math.min(request.length(), replyBytesMax);
        int end = offset + Math.min(wanted, size - offset);
        return new ServerReply.Data(applied, tree.values().of(znode, offset, end), znode.stat());
    }

    private ServerReply children(ClientRequest.Children request, int replyBytesMax) {
        String path = request.path().value();
        Znode parent = visibleZnode(request.path());
        if (parent == null) {
            return missing(request.path());
        }
        Integer limit = request.limit();
        ZnodeTree.Listing listing =
                tree.children(path, request.after(), limit == null ? Integer.MAX_VALUE : limit, replyBytesMax);
        if (listing.more() && limit == null) {
            return Refused.at(
                    applied,
                    ErrorCode.REPLY_TOO_LARGE,
                    path,
                    path + " has " + parent.numChildren() + " children, too many for one reply of " + replyBytesMax
                            + " bytes: page through them with 'limit' and 'after'");
        }
        return new ServerReply.ChildNames(applied, listing.names(), listing.more(), parent.stat());
    }

    /** The znode as clients see it, with quota usage computed on the fly; null if it does not exist. */
    private @Nullable Znode visibleZnode(ZnodePath path) {
        Znode znode = tree.get(path.value());
        String used = znode == null || tree.quotas().isEmpty() || !follows(Rule.QUOTAS)
                ? null
                : QuotaPaths.usedIn(path.value());
        Quotas.Quota quota = used == null ? null : tree.quotas().of(used);
        return znode == null || quota == null
                ? znode
                : znode.withDisplayedData(quota.use().toBytes());
    }

    private Refused missing(ZnodePath path) {
        return Refused.at(applied, ErrorCode.NO_NODE, path.value(), path + " does not exist");
    }

    private Execution execution(Zxid zxid, ChecksummedBytes payload) {
        return new Execution(tree, sessions, changes, undo, rows, zxid, payload, lastTimeMillis);
    }
}
