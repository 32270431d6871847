package io.fluxkeeper.core.state;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.consensus.Lineage;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.ServerReply.WriteReply;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.LiveSession;
import io.fluxkeeper.core.session.Session;
import io.fluxkeeper.core.session.SessionTable;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.OtherVersionException;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateVisitor;
import io.fluxkeeper.core.tree.EntryValues;
import io.fluxkeeper.core.tree.Quotas;
import io.fluxkeeper.core.tree.Standing;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.value.ValueName;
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
 * The replicated state: tree and sessions. {@link #apply} reads the entry and the state and nothing else, so that all
 * peers come to the same. It first computes what a transaction changes and then installs it: what fails while
 * computing is refused with {@code SYSTEM_ERROR} everywhere; what fails while installing is thrown, and the peer stops.
 */
public final class StateMachine {
    /** The row that holds {@link #lastTimeMillis}. */
    public static final String TIME_SETTING = "lastTimeMillis";

    /** Bytes of names in a listing, where the caller of {@link #read} sets no bound of its own. */
    private static final int REPLY_BYTES_MAX = 1 << 20;

    private final ZnodeTree tree;
    private final SessionTable sessions;
    private final ChangeLog changes;
    private final StateRows rows;
    private final int knows;
    private final Reader reader = new Reader(List.of(Identity.SUPER));
    private Zxid applied;
    private long lastTimeMillis;

    /** Whether the rows that every state begins with are still to be handed to the store. */
    private boolean foundingRowsDue;

    /** A new, empty state. */
    public StateMachine() {
        this(EnsembleSettings.DEFAULT);
    }

    /** A new, empty state. @param founding the settings it begins with: the same at all peers */
    public StateMachine(EnsembleSettings founding) {
        this(founding, Zxid.ZERO);
    }

    /**
     * An empty state at that position. Its digest is 0, as is that of a store without a row; the first transaction
     * brings the rows of the built-in znodes and of the settings with it.
     */
    public StateMachine(EnsembleSettings founding, Zxid applied) {
        this(founding, applied, SemanticsVersion.known());
    }

    /** @param knows the newest semantics version that it executes */
    StateMachine(EnsembleSettings founding, Zxid applied, int knows) {
        this(
                ZnodeTree.withBuiltIns(),
                new SessionTable(founding),
                emptyLog(founding),
                new StateRows(0),
                applied,
                0,
                knows);
        foundingRowsDue = true;
    }

    /** A loaded state. */
    StateMachine(
            ZnodeTree tree,
            SessionTable sessions,
            ChangeLog changes,
            StateRows rows,
            Zxid applied,
            long lastTimeMillis,
            int knows) {
        this.tree = tree;
        this.sessions = sessions;
        this.changes = changes;
        this.rows = rows;
        this.applied = applied;
        this.lastTimeMillis = lastTimeMillis;
        this.knows = knows;
    }

    /**
     * Executes the next transaction. The same state and the same bytes give the same outcome on every peer. No bytes are
     * a no-op: a place in the log that an algorithm had to fill.
     *
     * @throws UnknownFormatException if a newer version wrote the bytes: the others execute them, and this peer must stop
     */
    public Applied apply(Zxid zxid, byte[] payload) {
        Invariant.check(zxid.isAfter(applied), "%s was to be applied after %s", zxid, applied);
        applied = zxid;
        if (foundingRowsDue) {
            addFoundingRows();
        }
        if (payload.length == 0) {
            return execution(zxid, payload).nothing();
        }
        boolean large = payload.length > ValueName.LENGTH_MIN && leavesValuesInJournal();
        EntryValues values = large ? new EntryValues(zxid) : null;
        Transaction transaction;
        try {
            BinaryReader in = new BinaryReader(payload);
            transaction = TransactionCodec.decode(values == null ? in : in.telling(values));
            requireKnown(transaction);
        } catch (UnknownFormatException newer) {
            throw new UnknownFormatException("The log has at " + zxid + " what this version cannot read ("
                    + newer.getMessage() + "): start a newer version.");
        } catch (MalformedBytesException e) {
            return execution(zxid, payload).refused(null, e);
        }
        passTime(transaction.timeMillis());
        return execution(zxid, payload).run(transaction, values);
    }

    /** Whether the large values that are written now stay in the journal. */
    public boolean leavesValuesInJournal() {
        return semanticsVersion() >= SemanticsVersion.VALUES_IN_JOURNAL;
    }

    private void requireKnown(Transaction transaction) {
        if (transaction.body() instanceof Transaction.ChangeSettings change && change.semanticsVersion() > knows) {
            throw new UnknownFormatException("semantics version " + change.semanticsVersion() + " is not known");
        }
    }

    /** As the other one, with listings of at most 1 MiB, for whoever may read everything. */
    public ServerReply read(ClientRequest.ReadRequest request) {
        return read(request, REPLY_BYTES_MAX, List.of(Identity.SUPER));
    }

    /**
     * Answers from the present state.
     *
     * @param replyBytesMax bytes that data, or the names of a listing, may take
     * @param who everything that was proved of whoever asks
     */
    public ServerReply read(ClientRequest.ReadRequest request, int replyBytesMax, List<Identity> who) {
        ZnodePath path = request.subject();
        if (!tree.hasAcls() && (path == null || !Users.isWithin(path.value()))) {
            return request.readBy(reader, replyBytesMax);
        }
        ServerReply denied = path == null ? null : whyNotRead(path, request.permission(), who);
        String used = path == null ? null : QuotaPaths.usedIn(path.value());
        if (denied == null && used != null) {
            denied = whyNotRead(new ZnodePath(used), Acl.ADMIN, who); // it counts also what few may read
        }
        ServerReply reply = denied == null ? request.readBy(new Reader(who), replyBytesMax) : denied;
        return reply instanceof ServerReply.Access access && sessions.enforcesAcls()
                ? withoutSecrets(access, who)
                : reply;
    }

    private final class Reader implements ClientRequest.Reader<ServerReply> {
        private final List<Identity> who;

        /** @param who everything that was proved of whoever asks, where that makes a difference */
        Reader(List<Identity> who) {
            this.who = who;
        }

        @Override
        public ServerReply onMultiRead(ClientRequest.MultiRead request, int bytesMax) {
            return new CombinedReads(StateMachine.this, who).all(request, bytesMax);
        }

        @Override
        public ServerReply onListChildren(ClientRequest.ListChildren request, int bytesMax) {
            Znode parent = tree.get(request.path().value());
            return parent == null
                    ? missing(request.path())
                    : new CombinedReads(StateMachine.this, who).list(request, parent.stat(), bytesMax);
        }

        @Override
        public ServerReply onGetData(ClientRequest.GetData request, int bytesMax) {
            return data(request, bytesMax);
        }

        @Override
        public ServerReply onExists(ClientRequest.Exists request, int bytesMax) {
            Znode znode = shown(request.path());
            return new ServerReply.Existence(applied, znode == null ? null : znode.stat());
        }

        @Override
        public ServerReply onChildren(ClientRequest.Children request, int bytesMax) {
            return children(request, bytesMax);
        }

        @Override
        public ServerReply onGetAcl(ClientRequest.GetAcl request, int bytesMax) {
            Znode znode = shown(request.path());
            return znode == null ? missing(request.path()) : new ServerReply.Access(applied, znode.acl(), znode.stat());
        }

        @Override
        public ServerReply onListOwned(ClientRequest.ListOwned request, int bytesMax) {
            return new CombinedReads(StateMachine.this, who).owned(request, bytesMax);
        }

        @Override
        public ServerReply onSync(ClientRequest.Sync request, int bytesMax) {
            return new ServerReply.Synced(applied);
        }
    }

    /** Whether access control lists count. */
    public boolean enforcesAcls() {
        return sessions.enforcesAcls();
    }

    /** How many paths have more than a soft limit allows; the limits of older versions count for nothing. */
    public int quotasExceeded() {
        return heedsQuotas() ? tree.quotas().exceededCount() : 0;
    }

    private boolean heedsQuotas() {
        return semanticsVersion() >= SemanticsVersion.QUOTAS;
    }

    /** Whether somebody has added any: then not everybody is to do everything any more. */
    public boolean hasUsers() {
        Znode users = semanticsVersion() < SemanticsVersion.USERS ? null : tree.get(Users.PATH);
        return users != null && users.numChildren() > 0;
    }

    /** Refuses to show a znode to somebody; null when it may be shown, or is not there. */
    public @Nullable ServerReply whyNotRead(ZnodePath path, int permission, List<Identity> who) {
        if (Users.isWithin(path.value())
                && semanticsVersion() >= SemanticsVersion.USERS
                && !AccessRules.isSuper(who)) { // not even whether there is one of that name
            return Refused.at(applied, ErrorCode.NO_AUTH, path.value(), "only operators may read " + Users.PATH);
        }
        Znode znode = tree.get(path.value());
        return znode == null
                        || AccessRules.allow(znode.acl(), permission, Standing.of(who, tree), sessions.enforcesAcls())
                ? null
                : Refused.at(
                        applied,
                        ErrorCode.NO_AUTH,
                        path.value(),
                        "this needs the permission " + (permission == Acl.ADMIN ? "ADMIN" : "READ") + " on " + path
                                + ", which the ACL there does not give");
    }

    /** Whether somebody may read it. */
    public boolean shows(Znode znode, List<Identity> who) {
        return AccessRules.allow(znode.acl(), Acl.READ, Standing.of(who, tree), sessions.enforcesAcls());
    }

    /** Digests of passwords are for those who may change them: with one, anybody could try passwords. */
    private ServerReply withoutSecrets(ServerReply.Access access, List<Identity> who) {
        List<Acl> acl = access.acl();
        return acl == null || AccessRules.allow(acl, Acl.ADMIN, Standing.of(who, tree))
                ? access
                : new ServerReply.Access(
                        access.zxid(), acl.stream().map(Acl::withoutSecret).toList(), access.stat());
    }

    /**
     * Names of the children that a znode had earlier, whether or not it is still there.
     *
     * @param created children that were not there then
     * @param deleted children that are not there now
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

    /** Which rules the next transaction is executed by. */
    public int semanticsVersion() {
        return sessions.settings().semanticsVersion();
    }

    /** The newest that this program can execute. */
    public int knows() {
        return knows;
    }

    /** As they are now. */
    public EnsembleSettings settings() {
        return sessions.settings();
    }

    /** How many changes the store has not been told of, about: {@link #takeChanges} would give them. */
    public int untoldChanges() {
        return rows.count() + tree.untoldRows();
    }

    /** Of the values in those changes. */
    public long untoldBytes() {
        return rows.bytes() + tree.untoldBytes() + sessions.untoldBytes();
    }

    /** What the store has to keep of the transactions since it was last taken, in order. */
    public List<StateChange> takeChanges() {
        tree.tellRows(rows);
        sessions.tellReplyRows(rows);
        return rows.takeChanges();
    }

    /** How many of {@link #untoldBytes} are in full blocks of the change log, which can go ahead of the rest. */
    public long bytesAhead() {
        return rows.bytesAhead();
    }

    /** Those blocks. @param told the state as it was when its changes were last taken */
    public StateDelta takeAhead(StateMeta told) {
        return rows.takeAhead(told);
    }

    /** Of all rows, whatever their order: equal states have equal digests. */
    public long digest() {
        return rows.digest();
    }

    public long znodeCount() {
        return tree.size();
    }

    /** What the tree takes of the heap, about. */
    public long treeBytes() {
        return tree.heapBytes();
    }

    /** The bytes of recorded replies that count against {@link EnsembleSettings#replyBytesTotalMax}. */
    public long replyBytes() {
        return sessions.replyBytes();
    }

    /** As it is now; null when there is no such session. */
    public @Nullable SessionView session(SessionId session) {
        LiveSession found = sessions.get(session);
        return found == null ? null : View.of(found);
    }

    public int sessionCount() {
        return sessions.size();
    }

    /** All live sessions as they are now, in id order. */
    public Iterable<SessionView> sessions() {
        List<SessionView> views = new ArrayList<>(sessions.size());
        for (LiveSession session : sessions.all()) {
            views.add(View.of(session));
        }
        return views;
    }

    /**
     * The reply to a write that was executed, of a live session or one that ended lately; null when it was not
     * executed, or is acknowledged.
     */
    public @Nullable WriteReply recordedReply(SessionId session, long cxid) {
        return sessions.recordedReply(session, cxid);
    }

    /** The time of the last transaction applied; {@link LogTime} says what the next one's is. */
    public long lastTimeMillis() {
        return lastTimeMillis;
    }

    /** Whether this state, which another peer gave, has every change that this peer's own has. */
    public Lineage lineageSince(StateMachine own) {
        Lineage byLog = changes.lineageSince(own.changes);
        boolean consistent = byLog == Lineage.UNKNOWN
                && changes.beginsAfter(own.changes.last())
                && !own.applied.isAfter(applied)
                && new RecentChangesCheck(own.tree, own.applied, tree).passes(own.changes.recentPaths());
        return consistent ? Lineage.CONSISTENT : byLog;
    }

    /** Its tree, to be read only; it changes with {@link #apply}. */
    public ZnodeTree tree() {
        return tree;
    }

    /** Throws unless all parts of the state agree. It looks at everything: for tests. */
    public void audit() {
        tree.audit();
        sessions.audit(applied);
        for (SessionId owner : tree.owners()) {
            Invariant.check(sessions.get(owner) != null, "session %s is over and owns znodes", owner);
        }
    }

    /** Its change log, likewise. */
    public ChangeLog changes() {
        return changes;
    }

    /** The store has everything up to this transaction. @param bytesKept of the change log in memory all the same */
    public void committed(Zxid zxid, long bytesKept) {
        changes.committed(zxid, bytesKept);
    }

    /** Builds a state from what a store shows. */
    public static Loader loader() {
        return loader(EnsembleSettings.DEFAULT);
    }

    /** As {@link #loader()}. @param founding settings of a state that has nothing stored */
    public static Loader loader(EnsembleSettings founding) {
        return loader(founding, SemanticsVersion.known());
    }

    /** Likewise. @param knows the newest semantics version that is known here */
    static Loader loader(EnsembleSettings founding, int knows) {
        return loader(founding, knows, Zxid.ZERO);
    }

    /**
     * For a state that another peer gives.
     *
     * @param lastChange of this peer's own state: {@link #lineageSince} will compare the two
     */
    public static Loader loader(EnsembleSettings founding, Zxid lastChange) {
        return loader(founding, SemanticsVersion.known(), lastChange);
    }

    private static Loader loader(EnsembleSettings founding, int knows, Zxid lastChange) {
        return new StateLoader(founding, knows, lastChange);
    }

    static ChangeLog emptyLog(EnsembleSettings settings) {
        return new ChangeLog(settings.changeLogCountMax(), settings.changeLogBytesMax());
    }

    /** Takes every row of a stored state, in order. */
    public interface Loader extends StateVisitor {
        /**
         * The state that was shown.
         *
         * @throws DamagedStateException if its digest is not the one in {@code meta}, or a row made no sense
         * @throws OtherVersionException if its digest is right, and a newer version wrote it
         */
        StateMachine finish(StateMeta meta) throws DamagedStateException, OtherVersionException;
    }

    /** What others may know of a session. */
    public interface SessionView {
        SessionId id();

        long generation();

        int timeoutMillis();

        /** The last cxid executed; 0 for none. */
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

    private void addFoundingRows() {
        foundingRowsDue = false;
        tree.tellOfBuiltIns(rows);
        for (Map.Entry<String, Long> setting : sessions.settings().byName().entrySet()) {
            rows.settingChanged(setting.getKey(), null, setting.getValue());
        }
        rows.settingChanged(TIME_SETTING, null, lastTimeMillis);
    }

    private void passTime(long timeMillis) {
        long next = LogTime.next(lastTimeMillis, timeMillis, semanticsVersion());
        if (next != lastTimeMillis) {
            rows.settingChanged(TIME_SETTING, lastTimeMillis, next);
            lastTimeMillis = next;
        }
    }

    private ServerReply data(ClientRequest.GetData request, int replyBytesMax) {
        String path = request.path().value();
        Znode znode = shown(request.path());
        if (znode == null) {
            return missing(request.path());
        }
        if (tree.values().areLost(znode)) {
            return Refused.at(
                    applied,
                    ErrorCode.SYSTEM_ERROR,
                    path,
                    "the data of " + path
                            + " are damaged, and no reachable peer has a copy: start the peers that are down, or set or delete it");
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
                            path + " has " + size + " bytes, more than fit one reply of " + replyBytesMax
                                    + " bytes: read them in parts, with offset");
        }
        if (request.mzxid() != null && !request.mzxid().equals(znode.mzxid())) {
            return Refused.at(
                    applied,
                    ErrorCode.VALUE_CHANGED,
                    path,
                    path + " has the data of " + znode.mzxid() + ", no longer those of " + request.mzxid());
        }
        if (offset > size) {
            return Refused.at(applied, ErrorCode.BAD_ARGUMENTS, path, "offset is 0.." + size + ", not " + offset);
        }
        int wanted = request.length() == null ? replyBytesMax : Math.min(request.length(), replyBytesMax);
        int end = offset + Math.min(wanted, size - offset);
        return new ServerReply.Data(applied, tree.values().of(znode, offset, end), znode.stat());
    }

    private ServerReply children(ClientRequest.Children request, int replyBytesMax) {
        String path = request.path().value();
        Znode parent = shown(request.path());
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
                    path + " has " + parent.numChildren() + " children, more than fit one reply of " + replyBytesMax
                            + " bytes: list them with limit and after");
        }
        return new ServerReply.ChildNames(applied, listing.names(), listing.more(), parent.stat());
    }

    /** The znode as clients see it: what a quota's use is, nobody writes. Null when there is none. */
    private @Nullable Znode shown(ZnodePath path) {
        Znode znode = tree.get(path.value());
        String used =
                znode == null || tree.quotas().isEmpty() || !heedsQuotas() ? null : QuotaPaths.usedIn(path.value());
        Quotas.Quota quota = used == null ? null : tree.quotas().of(used);
        return znode == null || quota == null
                ? znode
                : znode.showing(quota.use().toBytes());
    }

    private Refused missing(ZnodePath path) {
        return Refused.at(applied, ErrorCode.NO_NODE, path.value(), path + " does not exist");
    }

    private Execution execution(Zxid zxid, byte[] payload) {
        return new Execution(tree, sessions, changes, rows, zxid, payload, lastTimeMillis);
    }
}
