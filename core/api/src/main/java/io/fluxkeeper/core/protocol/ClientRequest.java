package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a client asks; one record a route of the API. Each checks its own fields and says what is wrong. */
public sealed interface ClientRequest {
    /** Most names a listing gives at once; a larger {@code limit} is refused. */
    int CHILDREN_LIMIT_MAX = 10_000;

    /** Most operations in a multi. */
    int MULTI_OPERATIONS_MAX = 1_000;

    /** Most reads in a {@link MultiRead}. */
    int MULTI_READS_MAX = 1_000;

    /** Tells the handler which one this is. @param from goes along, so that one handler serves all who ask */
    <C> void handledBy(Handler<C> handler, C from);

    /** What is done with each: a new kind does not compile until it is handled. */
    interface Handler<C> {
        void onOpenSession(C from, OpenSession request);

        void onHeartbeat(C from, Heartbeat request);

        void onTreeWrite(C from, TreeWrite request);

        void onWhen(C from, When request);

        void onCloseSession(C from, CloseSession request);

        void onRead(C from, ReadRequest request);

        void onUnpin(C from, Unpin request);

        void onStream(C from, StreamRequest request);

        void onAuthenticate(C from, Authenticate request);

        void onWhoAmI(C from, WhoAmI request);

        void onEnsembleStatus(C from, EnsembleStatus request);

        void onListMembers(C from, ListMembers request);

        void onListSettings(C from, ListSettings request);

        void onChangeSettings(C from, ChangeSettings request);

        void onPeerRequest(C from, PeerRequest request);
    }

    /**
     * {@code session.open}: opens a session, or attaches one again, here.
     *
     * @param timeoutMillis the wanted timeout; the reply has the one within bounds
     * @param session the session to attach again; null to open a new one
     * @param password of the session to attach; null for a new one
     * @param atLeast the highest zxid the client has seen; the answer comes from a state that is not older, since the
     *     opening is in the log behind it
     */
    record OpenSession(
            int timeoutMillis,
            @Nullable SessionId session,
            byte @Nullable [] password,
            @Nullable Zxid atLeast) implements ClientRequest {
        /** Bytes of a password. */
        public static final int PASSWORD_BYTES = 16;

        public OpenSession {
            if (timeoutMillis < 1) {
                throw new IllegalArgumentException("timeoutMillis is 1 or more: " + timeoutMillis);
            }
            if ((session == null) != (password == null)) {
                throw new IllegalArgumentException("session and password come together or not at all");
            }
        }

        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onOpenSession(from, this);
        }
    }

    /** {@code session.heartbeat}: answered after the leader has counted it. */
    record Heartbeat(SessionId session) implements ClientRequest {
        public Heartbeat {
            require(session, "session");
        }

        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onHeartbeat(from, this);
        }
    }

    /** A change of the replicated state. */
    sealed interface WriteRequest extends ClientRequest {
        /** Null: at most once, outside any session; then nothing ephemeral can be created. */
        @Nullable WriteStamp stamp();
    }

    /** A change of the tree. */
    sealed interface TreeWrite extends WriteRequest {
        /** What it comes to. */
        List<Operation> operations();

        /** Whether the reply lists what each operation did. */
        default boolean listsResults() {
            return false;
        }

        @Override
        default <C> void handledBy(Handler<C> handler, C from) {
            handler.onTreeWrite(from, this);
        }
    }

    /** {@code session.close}: ends the session and deletes its ephemeral znodes, in one transaction. */
    record CloseSession(WriteStamp stamp) implements WriteRequest {
        public CloseSession {
            require(stamp, "stamp");
        }

        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onCloseSession(from, this);
        }
    }

    /** {@code znode.create}. Fields as in {@link Operation.Create}. */
    record Create(
            String path,
            byte @Nullable [] data,
            CreateMode mode,
            @Nullable List<Acl> acl,
            @Nullable Long ttl,
            @Nullable Set<CreateOption> options,
            @Nullable WriteStamp stamp)
            implements TreeWrite {
        /** Without a time to live and options. */
        public Create(
                String path,
                byte @Nullable [] data,
                CreateMode mode,
                @Nullable List<Acl> acl,
                @Nullable WriteStamp stamp) {
            this(path, data, mode, acl, null, null, stamp);
        }

        public Create {
            require(path, "path");
            mode = mode == null ? CreateMode.PERSISTENT : mode; // absent in JSON
            options = new Operation.Create(path, data, mode, acl, ttl, options).options();
            if (stamp == null && mode.isEphemeral()) {
                throw new IllegalArgumentException("an ephemeral znode needs a session: stamp is missing");
            }
        }

        public Operation.Create operation() {
            return new Operation.Create(path, data, mode, acl, ttl, options);
        }

        @Override
        public List<Operation> operations() {
            return List.of(operation());
        }
    }

    /** {@code znode.set}. Fields as in {@link Operation.SetData}. */
    record SetData(
            ZnodePath path,
            byte @Nullable [] data,
            Integer version,
            @Nullable Boolean previous,
            @Nullable WriteStamp stamp)
            implements TreeWrite {
        public SetData(ZnodePath path, byte @Nullable [] data, Integer version, @Nullable WriteStamp stamp) {
            this(path, data, version, null, stamp);
        }

        public SetData {
            require(path, "path");
            Operation.SetData set = new Operation.SetData(path, data, version, previous);
            version = set.version();
            previous = set.previous();
        }

        public Operation.SetData operation() {
            return new Operation.SetData(path, data, version, previous);
        }

        @Override
        public List<Operation> operations() {
            return List.of(operation());
        }
    }

    /** {@code znode.delete}. Fields as in {@link Operation.Delete}. */
    record Delete(
            ZnodePath path,
            Integer version,
            @Nullable Boolean previous,
            @Nullable WriteStamp stamp) implements TreeWrite {
        public Delete(ZnodePath path, Integer version, @Nullable WriteStamp stamp) {
            this(path, version, null, stamp);
        }

        public Delete {
            require(path, "path");
            Operation.Delete delete = new Operation.Delete(path, version, previous);
            version = delete.version();
            previous = delete.previous();
        }

        public Operation.Delete operation() {
            return new Operation.Delete(path, version, previous);
        }

        @Override
        public List<Operation> operations() {
            return List.of(operation());
        }
    }

    /** {@code subtree.delete}. Fields as in {@link Operation.DeleteSubtree}. */
    record DeleteSubtree(
            ZnodePath path, boolean whole, @Nullable WriteStamp stamp) implements TreeWrite {
        public DeleteSubtree {
            require(path, "path");
        }

        @Override
        public List<Operation> operations() {
            return List.of(new Operation.DeleteSubtree(path, whole));
        }
    }

    /** {@code acl.set}: replaces the access control list. Fields as in {@link Operation.SetAcl}. */
    record SetAcl(
            ZnodePath path,
            @Nullable List<Acl> acl,
            Integer version,
            @Nullable WriteStamp stamp) implements TreeWrite {
        public SetAcl {
            require(path, "path");
            version = new Operation.SetAcl(path, acl, version).version();
        }

        public Operation.SetAcl operation() {
            return new Operation.SetAcl(path, acl, version);
        }

        @Override
        public List<Operation> operations() {
            return List.of(operation());
        }
    }

    /** {@code znode.multi}: all of the operations or none, as one transaction. */
    record Multi(List<Operation> operations, @Nullable WriteStamp stamp) implements TreeWrite {
        public Multi {
            require(operations, "operations");
            operations = List.copyOf(operations);
            if (operations.isEmpty() || operations.size() > MULTI_OPERATIONS_MAX) {
                throw new IllegalArgumentException(
                        "a multi has 1.." + MULTI_OPERATIONS_MAX + " operations, not " + operations.size());
            }
            requireSession(operations, stamp);
        }

        @Override
        public boolean listsResults() {
            return true;
        }
    }

    /**
     * {@code znode.when}: one list of operations if all conditions are true, else the other; all of the list or none, as one
     * transaction.
     *
     * @param then absent for nothing, as {@code otherwise}
     */
    record When(
            List<Condition> when,
            List<Operation> then,
            List<Operation> otherwise,
            @Nullable WriteStamp stamp) implements WriteRequest {
        public When {
            require(when, "when");
            when = List.copyOf(when);
            then = then == null ? List.of() : List.copyOf(then);
            otherwise = otherwise == null ? List.of() : List.copyOf(otherwise);
            if (when.isEmpty()) {
                throw new IllegalArgumentException("when has 1.." + MULTI_OPERATIONS_MAX + " conditions, not 0");
            }
            requireFew(when, "when");
            requireFew(then, "then");
            requireFew(otherwise, "otherwise");
            requireSession(then, stamp);
            requireSession(otherwise, stamp);
        }

        private static void requireFew(List<?> list, String field) {
            if (list.size() > MULTI_OPERATIONS_MAX) {
                throw new IllegalArgumentException(
                        field + " has at most " + MULTI_OPERATIONS_MAX + " entries, not " + list.size());
            }
        }

        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onWhen(from, this);
        }
    }

    /** A read of this peer's state. */
    sealed interface ReadRequest extends ClientRequest {
        ReadStamp stamp();

        /** The znode that it shows; null for none. */
        @Nullable ZnodePath subject();

        /** What it needs of {@link Acl} there; one of several is enough. */
        default int permission() {
            return Acl.READ;
        }

        @Override
        default <C> void handledBy(Handler<C> handler, C from) {
            handler.onRead(from, this);
        }

        /** Tells the reader which one this is. @param bytesMax what the answer may take */
        <R> R readBy(Reader<R> reader, int bytesMax);
    }

    /** What is done with each read: a new kind does not compile until it is handled. */
    interface Reader<R> {
        R onGetData(GetData request, int bytesMax);

        R onExists(Exists request, int bytesMax);

        R onChildren(Children request, int bytesMax);

        R onGetAcl(GetAcl request, int bytesMax);

        R onSync(Sync request, int bytesMax);

        R onMultiRead(MultiRead request, int bytesMax);

        R onListChildren(ListChildren request, int bytesMax);

        R onListOwned(ListOwned request, int bytesMax);
    }

    /**
     * {@code znode.get}: the data as a whole, or a part of it.
     *
     * @param offset of the first byte wanted; absent for the whole, and then data that do not fit one reply are refused
     *     with {@code REPLY_TOO_LARGE}
     * @param length most bytes wanted, from {@code offset}; a reply may have fewer. Absent for as many as fit one reply
     * @param mzxid the transaction that wrote the data, as the stat of the part before it says; if others are there by
     *     now, it is {@code VALUE_CHANGED}. Absent for any
     */
    record GetData(
            ZnodePath path,
            @Nullable Integer offset,
            @Nullable Integer length,
            @Nullable Zxid mzxid,
            ReadStamp stamp) implements ReadRequest {
        public GetData(ZnodePath path, ReadStamp stamp) {
            this(path, null, null, null, stamp);
        }

        public GetData {
            require(path, "path");
            stamp = stamp == null ? ReadStamp.NONE : stamp; // absent in JSON
            if (offset == null ? length != null || mzxid != null : offset < 0) {
                throw new IllegalArgumentException("offset is 0 or more, and length and mzxid are said with it");
            }
            if (length != null && length < 1) {
                throw new IllegalArgumentException("length is 1 or more: " + length);
            }
        }

        @Override
        public <R> R readBy(Reader<R> reader, int bytesMax) {
            return reader.onGetData(this, bytesMax);
        }

        @Override
        public ZnodePath subject() {
            return path;
        }
    }

    /** {@code znode.exists}: a znode that is not there is an answer, not a refusal. */
    record Exists(ZnodePath path, ReadStamp stamp) implements ReadRequest {
        public Exists {
            require(path, "path");
            stamp = stamp == null ? ReadStamp.NONE : stamp; // absent in JSON
        }

        @Override
        public <R> R readBy(Reader<R> reader, int bytesMax) {
            return reader.onExists(this, bytesMax);
        }

        @Override
        public ZnodePath subject() {
            return path;
        }
    }

    /**
     * {@code znode.children}: names in order.
     *
     * @param after lists names behind this one; null from the first
     * @param limit most names to give, 1 to 10,000; absent for as many as fit one reply, and then a longer listing
     *     is refused with {@code REPLY_TOO_LARGE}
     * @param pin absent for a page of the present state; {@link #NEW_PIN} for the first of a listing whose pages are
     *     all of one state, and what the page before had for the next one
     */
    record Children(
            ZnodePath path,
            @Nullable String after,
            @Nullable Integer limit,
            @Nullable Long pin,
            ReadStamp stamp) implements ReadRequest {
        public static final long NEW_PIN = 0;

        public Children(ZnodePath path, @Nullable String after, @Nullable Integer limit, ReadStamp stamp) {
            this(path, after, limit, null, stamp);
        }

        public Children {
            require(path, "path");
            stamp = stamp == null ? ReadStamp.NONE : stamp; // absent in JSON
            if (limit != null && (limit < 1 || limit > CHILDREN_LIMIT_MAX)) {
                throw new IllegalArgumentException("limit is 1.." + CHILDREN_LIMIT_MAX + ", not " + limit);
            }
        }

        @Override
        public <R> R readBy(Reader<R> reader, int bytesMax) {
            return reader.onChildren(this, bytesMax);
        }

        @Override
        public ZnodePath subject() {
            return path;
        }
    }

    /**
     * {@code acl.get}: the access control list. Who may not change it does not see the digests of passwords in it.
     */
    record GetAcl(ZnodePath path, ReadStamp stamp) implements ReadRequest {
        public GetAcl {
            require(path, "path");
            stamp = stamp == null ? ReadStamp.NONE : stamp; // absent in JSON
        }

        @Override
        public ZnodePath subject() {
            return path;
        }

        @Override
        public int permission() {
            return Acl.READ | Acl.ADMIN;
        }

        @Override
        public <R> R readBy(Reader<R> reader, int bytesMax) {
            return reader.onGetAcl(this, bytesMax);
        }
    }

    /** {@code znode.reads}: several reads of one moment, each answered or refused by itself. */
    record MultiRead(List<ReadOperation> reads, ReadStamp stamp) implements ReadRequest {
        public MultiRead {
            require(reads, "reads");
            reads = List.copyOf(reads);
            if (reads.isEmpty() || reads.size() > MULTI_READS_MAX) {
                throw new IllegalArgumentException("reads are 1.." + MULTI_READS_MAX + ", not " + reads.size());
            }
            reads.forEach(read -> require(read.path(), "path"));
            stamp = stamp == null ? ReadStamp.NONE : stamp; // absent in JSON
        }

        @Override
        public @Nullable ZnodePath subject() {
            return null;
        }

        @Override
        public <R> R readBy(Reader<R> reader, int bytesMax) {
            return reader.onMultiRead(this, bytesMax);
        }
    }

    /**
     * {@code znode.list}: children in name order, each with its stat, as many as fit one reply.
     *
     * @param after lists names behind this one; null from the first
     * @param limit most children to give, 1 to 10,000; absent for as many as fit
     * @param data whether their data come, too
     */
    record ListChildren(
            ZnodePath path,
            @Nullable String after,
            @Nullable Integer limit,
            boolean data,
            ReadStamp stamp) implements ReadRequest {
        public ListChildren {
            new Children(path, after, limit, stamp);
            stamp = stamp == null ? ReadStamp.NONE : stamp; // absent in JSON
        }

        @Override
        public ZnodePath subject() {
            return path;
        }

        @Override
        public <R> R readBy(Reader<R> reader, int bytesMax) {
            return reader.onListChildren(this, bytesMax);
        }
    }

    /**
     * {@code session.znodes}: the ephemeral znodes of the session in {@code stamp}, in path order, as many as fit one reply.
     *
     * @param after lists those behind this one; null from the first
     */
    record ListOwned(@Nullable ZnodePath after, ReadStamp stamp) implements ReadRequest {
        public ListOwned {
            require(stamp == null ? null : stamp.session(), "session in stamp");
        }

        /** Whoever owns them knows of them, whatever their lists say by now. */
        @Override
        public @Nullable ZnodePath subject() {
            return null;
        }

        public SessionId session() {
            return Objects.requireNonNull(stamp.session());
        }

        @Override
        public <R> R readBy(Reader<R> reader, int bytesMax) {
            return reader.onListOwned(this, bytesMax);
        }
    }

    /** {@code znode.unpin}: the rest of a pinned listing is not wanted. */
    record Unpin(long pin) implements ClientRequest {
        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onUnpin(from, this);
        }
    }

    /**
     * {@code znode.sync}: answered when this peer has applied everything that was committed when the request came,
     * confirmed by a quorum (unlike ZooKeeper's, ZOOKEEPER-1675): a read after it is linearizable.
     */
    record Sync(ReadStamp stamp) implements ReadRequest {
        public Sync {
            stamp = stamp == null ? ReadStamp.NONE : stamp; // absent in JSON
        }

        @Override
        public <R> R readBy(Reader<R> reader, int bytesMax) {
            return reader.onSync(this, bytesMax);
        }

        @Override
        public @Nullable ZnodePath subject() {
            return null;
        }
    }

    /** A stream of {@link WatchItem}, produced at its subscriber's demand. */
    sealed interface StreamRequest extends ClientRequest {
        ZnodePath path();

        /** Where it goes on; null to begin now. */
        @Nullable ChangePosition from();

        /** The last znode that an earlier stream had shown of the state, if it ended before {@code Exact}; else null. */
        @Nullable ZnodePath shown();

        /** Whether items carry the data. */
        boolean data();

        /** Null, or the session it belongs to. */
        @Nullable SessionId session();

        /** The highest zxid the client has seen, before which it does not begin; null for none. */
        @Nullable Zxid atLeast();

        @Override
        default <C> void handledBy(Handler<C> handler, C from) {
            handler.onStream(from, this);
        }
    }

    /**
     * {@code watch}: changes.
     *
     * @param path what to watch; it need not exist
     * @param scope the znode alone, its children, or the whole subtree
     * @param depth levels below the path that belong to the subtree, 0 for none; absent for all
     * @param types what must have happened; absent for anything. While a state is shown, all changes of it come
     * @param from changes after this position; null for "from now". If they are not kept any more, {@code Reset} and
     *     the present state come in their place
     * @param shown with {@code from}, to go on with a state that was being shown: its last znode; else null
     * @param stat whether items carry the stat; absent for yes
     */
    record Watch(
            ZnodePath path,
            WatchScope scope,
            @Nullable Integer depth,
            @Nullable Set<EventType> types,
            @Nullable ChangePosition from,
            @Nullable ZnodePath shown,
            boolean data,
            Boolean stat,
            @Nullable SessionId session,
            @Nullable Zxid atLeast)
            implements StreamRequest {
        public Watch {
            require(path, "path");
            scope = scope == null ? WatchScope.ZNODE : scope; // absent in JSON
            stat = stat == null || stat; // likewise
            if (types != null && types.isEmpty()) {
                throw new IllegalArgumentException("types names one or more; leave it out for all");
            }
            types = types == null ? null : Collections.unmodifiableSortedSet(new TreeSet<>(types));
            if (depth != null && scope != WatchScope.SUBTREE) {
                throw new IllegalArgumentException("depth is for the scope SUBTREE, not " + scope);
            }
            requireDepth(depth);
            requireShownFits(path, from, shown);
        }
    }

    /**
     * {@code observe}: the state of a subtree, and then its changes.
     *
     * @param path the znode at its top; it need not exist
     * @param depth levels below it, 0 for the znode alone; absent for all
     * @param from to go on where an earlier stream of the same path and depth ended; null to begin with the state
     * @param shown with {@code from}, when that stream ended before its {@code Exact}: the last path it had shown;
     *     else null
     */
    record Observe(
            ZnodePath path,
            @Nullable Integer depth,
            @Nullable ChangePosition from,
            @Nullable ZnodePath shown,
            boolean data,
            @Nullable SessionId session,
            @Nullable Zxid atLeast)
            implements StreamRequest {
        public Observe {
            require(path, "path");
            requireDepth(depth);
            requireShownFits(path, from, shown);
        }
    }

    /**
     * {@code auth}: proves who the client is, for as long as the connection lasts; what it has proved before stays. A wrong
     * proof ends the connection.
     *
     * @param scheme such as {@code digest}
     * @param proof what the scheme takes; of {@code digest}, {@code NAME:PASSWORD}
     */
    record Authenticate(String scheme, byte[] proof) implements ClientRequest {
        public Authenticate {
            require(scheme, "scheme");
            require(proof, "proof");
        }

        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onAuthenticate(from, this);
        }
    }

    /** {@code whoami}: everything that this connection has proved of its client. */
    record WhoAmI() implements ClientRequest {
        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onWhoAmI(from, this);
        }
    }

    /** {@code ensemble.status}: this peer's view. */
    record EnsembleStatus() implements ClientRequest {
        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onEnsembleStatus(from, this);
        }
    }

    /** {@code ensemble.members}: who belongs to the ensemble and who should, as this peer knows it. */
    record ListMembers() implements ClientRequest {
        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onListMembers(from, this);
        }
    }

    /** {@code settings.list}: the ensemble's settings as this peer has them. */
    record ListSettings() implements ClientRequest {
        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onListSettings(from, this);
        }
    }

    /**
     * {@code settings.change}: gives settings of the ensemble other values, all or none. To change {@code semanticsVersion}
     * is to raise it, for good.
     *
     * @param changes by name
     */
    record ChangeSettings(Map<String, Long> changes) implements ClientRequest {
        /** Most changes at once; there are fewer settings. */
        private static final int CHANGES_MAX = 100;

        public ChangeSettings {
            require(changes, "changes");
            if (changes.isEmpty() || changes.size() > CHANGES_MAX) {
                throw new IllegalArgumentException("changes are 1 to " + CHANGES_MAX + ": " + changes.size());
            }
            changes = Map.copyOf(changes);
        }

        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onChangeSettings(from, this);
        }
    }

    /** What concerns the peer that gets it, for those who look after the ensemble. */
    sealed interface PeerRequest extends ClientRequest {
        /** Whether everybody may ask; else only operators may, once the ensemble is closed. */
        default boolean needsNoOperator() {
            return false;
        }

        @Override
        default <C> void handledBy(Handler<C> handler, C from) {
            handler.onPeerRequest(from, this);
        }
    }

    /**
     * {@code peer.clients}: who is connected to this peer, the oldest connection first.
     *
     * @param after the last connection of the page before; null for the first page
     * @param limit most connections to give; absent for {@link #LIMIT_MAX}
     */
    record ListClients(@Nullable Long after, @Nullable Integer limit) implements PeerRequest {
        public static final int LIMIT_MAX = 1_000;

        public ListClients {
            if (limit != null && (limit < 1 || limit > LIMIT_MAX)) {
                throw new IllegalArgumentException("limit is 1.." + LIMIT_MAX + ", not " + limit);
            }
        }
    }

    /** {@code peer.measure}: how long this peer takes for what others wait for. */
    record MeasurePeer() implements PeerRequest {
        @Override
        public boolean needsNoOperator() {
            return true;
        }
    }

    /**
     * {@code ensemble.handover}: the leader lets another peer lead, as it does when it stops.
     *
     * @param to who should; null for any
     */
    record HandOver(@Nullable PeerId to) implements PeerRequest {}

    private static void requireSession(List<Operation> operations, @Nullable WriteStamp stamp) {
        for (Operation operation : operations) {
            if (stamp == null
                    && operation instanceof Operation.Create create
                    && create.mode().isEphemeral()) {
                throw new IllegalArgumentException("an ephemeral znode needs a session: stamp is missing");
            }
        }
    }

    private static void requireShownFits(ZnodePath path, @Nullable ChangePosition from, @Nullable ZnodePath shown) {
        if (shown != null && from == null) {
            throw new IllegalArgumentException("shown is said with from");
        }
        if (shown != null && !path.contains(shown)) {
            throw new IllegalArgumentException("shown is " + path + " or below it, not " + shown);
        }
    }

    private static void requireDepth(@Nullable Integer depth) {
        if (depth != null && depth < 0) {
            throw new IllegalArgumentException("depth is 0 or more: " + depth);
        }
    }

    private static void require(@Nullable Object value, String field) {
        if (value == null) {
            throw new IllegalArgumentException(field + " is missing");
        }
    }
}
