package io.fluxkeeper.core.protocol;

import static io.fluxkeeper.core.protocol.Fields.require;

import com.fasterxml.jackson.annotation.JsonInclude;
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

/** A client request. There is one record per API route, and each validates its fields in its constructor. */
public sealed interface ClientRequest {
    /** The maximum number of names in one page of a listing. A larger {@code limit} is rejected. */
    int CHILDREN_LIMIT_MAX = 10_000;

    /** The maximum number of operations in a multi. */
    int MULTI_OPERATIONS_MAX = 1_000;

    /** The maximum number of reads in a {@link MultiRead}. */
    int MULTI_READS_MAX = 1_000;

    /**
     * Calls the handler's method for this request type.
     *
     * @param from a context passed to the handler, so that one handler can serve all clients
     */
    <C> void handledBy(Handler<C> handler, C from);

    /** A visitor for requests. Reads and administrative requests each share one method. */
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
     * {@code session.open}: opens a session, or reattaches an existing one to this connection.
     *
     * @param timeoutMillis the requested timeout; the reply has the negotiated one
     * @param session the session to reattach; null to open a new one
     * @param password the password of the session to reattach; null for a new session
     * @param atLeast the highest zxid the client has seen. The reply's zxid is never lower than this value, because the
     *     request is logged as a new transaction
     */
    record OpenSession(
            int timeoutMillis,
            @Nullable SessionId session,
            byte @Nullable [] password,
            @Nullable Zxid atLeast) implements ClientRequest {
        /** The length of a session password. */
        public static final int PASSWORD_BYTES = 16;

        public OpenSession {
            if (timeoutMillis < 1) {
                throw new IllegalArgumentException(
                        "the session timeout (field 'timeoutMillis') must be at least 1, not " + timeoutMillis);
            }
            if ((session == null) != (password == null)) {
                throw new IllegalArgumentException(
                        "fields 'session' and 'password' must both be set to reattach a session, "
                                + "or both be omitted to open a new one");
            }
        }

        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onOpenSession(from, this);
        }
    }

    /**
     * {@code session.heartbeat}: keeps a session alive. The peer replies once the leader has recorded the heartbeat.
     */
    record Heartbeat(SessionId session) implements ClientRequest {
        public Heartbeat {
            require(session, "session");
        }

        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onHeartbeat(from, this);
        }
    }

    /** A request that changes the replicated state. */
    sealed interface WriteRequest extends ClientRequest {
        /**
         * The write's session and cxid; null for a write without a session. A write without a session is applied at
         * most once and cannot create ephemeral znodes.
         */
        @Nullable WriteStamp stamp();
    }

    /** A request that changes the tree. */
    sealed interface TreeWrite extends WriteRequest {
        /** The operations that this request executes. */
        List<Operation> operations();

        /** Whether the reply lists a result for each operation. */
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
        /** Creates a request with no TTL and no options. */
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
            mode = mode == null ? CreateMode.PERSISTENT : mode; // JSON may omit this field
            options = new Operation.Create(path, data, mode, acl, ttl, options).options();
            if (stamp == null && mode.isEphemeral()) {
                throw new IllegalArgumentException(
                        "an ephemeral znode needs a session, but the request has no 'stamp' field to identify"
                                + " the session");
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

    /** {@code acl.set}: replaces the ACL. Fields as in {@link Operation.SetAcl}. */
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

    /** {@code znode.multi}: applies the operations atomically, as one transaction. */
    record Multi(List<Operation> operations, @Nullable WriteStamp stamp) implements TreeWrite {
        public Multi {
            require(operations, "operations");
            operations = List.copyOf(operations);
            if (operations.isEmpty() || operations.size() > MULTI_OPERATIONS_MAX) {
                throw new IllegalArgumentException(
                        "a multi must have 1 to " + MULTI_OPERATIONS_MAX + " operations, not " + operations.size());
            }
            requireSession(operations, stamp);
        }

        @Override
        public boolean listsResults() {
            return true;
        }
    }

    /**
     * {@code znode.when}: a conditional transaction. Atomically applies {@code then} if all conditions are true, and
     * {@code otherwise} if not. An omitted branch has no operations.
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
                throw new IllegalArgumentException(
                        "field 'when' must have 1 to " + MULTI_OPERATIONS_MAX + " conditions, not 0");
            }
            requireFew(when, "when");
            requireFew(then, "then");
            requireFew(otherwise, "otherwise");
            requireSession(then, stamp);
            requireSession(otherwise, stamp);
        }

        private static void requireFew(List<?> list, String field) {
            if (list.size() > MULTI_OPERATIONS_MAX) {
                throw new IllegalArgumentException("field '" + field + "' must have at most " + MULTI_OPERATIONS_MAX
                        + " entries, not " + list.size());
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

        /** The znode being read; null if the request has no single target. */
        @Nullable ZnodePath subject();

        /** A bit mask of {@link Acl} permissions. The client needs at least one of them on {@link #subject()}. */
        default int permission() {
            return Acl.READ;
        }

        @Override
        default <C> void handledBy(Handler<C> handler, C from) {
            handler.onRead(from, this);
        }

        /**
         * Calls the reader's method for this request type.
         *
         * @param bytesMax the maximum size of the reply
         */
        <R> R readBy(Reader<R> reader, int bytesMax);
    }

    /** A visitor for reads of the current state. */
    interface Reader<R> {
        R onGetData(GetData request, int bytesMax);

        R onExists(Exists request, int bytesMax);

        R onChildren(Children request, int bytesMax);

        R onGetAcl(GetAcl request, int bytesMax);

        R onSync(Sync request, int bytesMax);

        R onMultiRead(MultiRead request, int bytesMax);

        R onListChildren(ListChildren request, int bytesMax);

        R onListOwned(ListOwned request, int bytesMax);

        R onCheckAcl(CheckAcl request);
    }

    /**
     * {@code znode.get}: reads all or part of a znode's data.
     *
     * @param offset the first byte to read; if omitted, reads all data and fails with {@code REPLY_TOO_LARGE} if it
     *     does not fit one reply
     * @param length the maximum number of bytes to read; if omitted, as many as fit one reply
     * @param mzxid the {@code mzxid} returned with the previous part; the read fails with {@code VALUE_CHANGED} if the
     *     data has changed since. If omitted, any version is read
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
            stamp = stamp == null ? ReadStamp.NONE : stamp; // JSON may omit this field
            if (offset == null ? length != null || mzxid != null : offset < 0) {
                throw new IllegalArgumentException(
                        "field 'offset' must be at least 0, and must be present if 'length' or 'mzxid' is set");
            }
            if (length != null && length < 1) {
                throw new IllegalArgumentException(
                        "field 'length' (the number of bytes to read) must be at least 1, not " + length);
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

    /** {@code znode.exists}: reads a znode's stat. A missing znode is a normal result, not an error. */
    record Exists(ZnodePath path, ReadStamp stamp) implements ReadRequest {
        public Exists {
            require(path, "path");
            stamp = stamp == null ? ReadStamp.NONE : stamp; // JSON may omit this field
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
     * {@code znode.children}: lists child names in sorted order.
     *
     * @param after the exclusive lower bound; null to start at the first name
     * @param limit the maximum number of names, 1 to 10,000; if omitted, a listing that does not fit one reply fails
     *     with {@code REPLY_TOO_LARGE}
     * @param pin the id of a point-in-time view that the peer keeps, so that all pages show the same state. Pass
     *     {@link #NEW_PIN} for the first page, and then the pin returned with the previous page. If omitted, the page
     *     shows the current state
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
            stamp = stamp == null ? ReadStamp.NONE : stamp; // JSON may omit this field
            if (limit != null && (limit < 1 || limit > CHILDREN_LIMIT_MAX)) {
                throw new IllegalArgumentException(
                        "field 'limit' (the page size) must be between 1 and " + CHILDREN_LIMIT_MAX + ", not " + limit);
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
     * {@code acl.check}: fails if an ACL for this path names a user who does not exist, or has a digest that looks mistyped. The znode need
     * not exist.
     */
    record CheckAcl(ZnodePath path, List<Acl> acl, ReadStamp stamp) implements ReadRequest {
        public CheckAcl {
            require(acl, "acl");
            acl = List.copyOf(acl);
            new Operation.SetAcl(path, acl, Operation.ANY_VERSION); // validates the path and the ACL's size
            stamp = stamp == null ? ReadStamp.NONE : stamp; // JSON may omit this field
        }

        /** No single znode governs this read: the permission may come from any ancestor. */
        @Override
        public @Nullable ZnodePath subject() {
            return null;
        }

        @Override
        public <R> R readBy(Reader<R> reader, int bytesMax) {
            return reader.onCheckAcl(this);
        }
    }

    /** {@code acl.get}: reads the ACL. Password digests are masked unless the client may change the ACL. */
    record GetAcl(ZnodePath path, ReadStamp stamp) implements ReadRequest {
        public GetAcl {
            require(path, "path");
            stamp = stamp == null ? ReadStamp.NONE : stamp; // JSON may omit this field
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

    /**
     * {@code znode.reads}: runs several reads against the same state of the tree. Each read succeeds or fails
     * independently.
     */
    record MultiRead(List<ReadOperation> reads, ReadStamp stamp) implements ReadRequest {
        public MultiRead {
            require(reads, "reads");
            reads = List.copyOf(reads);
            if (reads.isEmpty() || reads.size() > MULTI_READS_MAX) {
                throw new IllegalArgumentException(
                        "a multi-read must have 1 to " + MULTI_READS_MAX + " reads, not " + reads.size());
            }
            reads.forEach(read -> require(read.path(), "path"));
            stamp = stamp == null ? ReadStamp.NONE : stamp; // JSON may omit this field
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
     * {@code znode.list}: lists children with their stats in name order, as many as fit one reply.
     *
     * @param after the exclusive lower bound; null to start at the first name
     * @param limit the maximum number of children, 1 to 10,000; if omitted, as many as fit
     * @param data whether to include each child's data
     */
    record ListChildren(
            ZnodePath path,
            @Nullable String after,
            @Nullable Integer limit,
            boolean data,
            ReadStamp stamp) implements ReadRequest {
        public ListChildren {
            new Children(path, after, limit, stamp);
            stamp = stamp == null ? ReadStamp.NONE : stamp; // JSON may omit this field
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
     * {@code znode.history}: reads one page of a znode's past values from the change log, newest first.
     *
     * @param path the znode, which need not exist any more
     * @param at the newest transaction to include; null to start at the current state
     * @param limit the maximum number of entries, 1 to 1,000; if omitted, 1,000
     * @param offset the first byte to read of each value
     * @param length the maximum number of bytes to read of each value; if omitted, as many as fit one reply
     */
    record GetHistory(
            ZnodePath path,
            @Nullable Zxid at,
            @Nullable Integer limit,
            int offset,
            @Nullable Integer length,
            ReadStamp stamp)
            implements ReadRequest {
        public static final int LIMIT_MAX = 1_000;

        public GetHistory {
            require(path, "path");
            stamp = stamp == null ? ReadStamp.NONE : stamp; // JSON may omit this field
            if (limit != null && (limit < 1 || limit > LIMIT_MAX)) {
                throw new IllegalArgumentException(
                        "field 'limit' (the page size) must be between 1 and " + LIMIT_MAX + ", not " + limit);
            }
            if (offset < 0 || length != null && length < 0) {
                throw new IllegalArgumentException("fields 'offset' and 'length' must be at least 0");
            }
        }

        @Override
        public ZnodePath subject() {
            return path;
        }

        /**
         * Passes this request to the reader as an {@link Exists} request, because a {@link Reader} sees only the
         * current state and cannot read past values.
         */
        @Override
        public <R> R readBy(Reader<R> reader, int bytesMax) {
            return reader.onExists(new Exists(path, stamp), bytesMax);
        }
    }

    /**
     * {@code subtree.past}: reads one page of a subtree as it was, in path order. Ephemeral znodes and {@code /zookeeper}
     * have no past.
     *
     * @param path the root of the subtree, which need not exist any more
     * @param at null to ask only how far back the subtree's past reaches
     * @param depth the number of levels below the path to include, 0 for the znode alone; if omitted, all
     * @param changed whether to list only the paths that have changed since, including those created since
     * @param after the {@code next} of the previous page; null for the first page
     * @param offset the first byte to read of each value
     * @param length the maximum number of bytes to read of each value; if omitted, as many as fit one reply
     * @param partial whether to list what is known, and name the gaps, if a part of the subtree does not reach back to {@code at}
     * @param deletedUpTo to list only the znodes that were deleted after {@code at} and up to this transaction, as they last were. Of
     *     several at one path, it lists the first. The directories that were deleted later are listed too
     * @param timeline whether to list the subtree's deletions and changes; requires that {@code at} is null
     * @param query with {@code timeline}, asks for a summary in place of the plain list
     */
    record GetPast(
            ZnodePath path,
            @Nullable PointInTime at,
            @Nullable Integer depth,
            boolean changed,
            @Nullable String after,
            int offset,
            @Nullable Integer length,
            ReadStamp stamp,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean partial,
            @Nullable Zxid deletedUpTo,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean timeline,
            @Nullable TimelineQuery query)
            implements ReadRequest {
        public GetPast(
                ZnodePath path,
                @Nullable PointInTime at,
                @Nullable Integer depth,
                boolean changed,
                @Nullable String after,
                int offset,
                @Nullable Integer length,
                ReadStamp stamp,
                boolean partial,
                @Nullable Zxid deletedUpTo,
                boolean timeline) {
            this(path, at, depth, changed, after, offset, length, stamp, partial, deletedUpTo, timeline, null);
        }

        public GetPast(
                ZnodePath path,
                @Nullable PointInTime at,
                @Nullable Integer depth,
                boolean changed,
                @Nullable String after,
                int offset,
                @Nullable Integer length,
                ReadStamp stamp) {
            this(path, at, depth, changed, after, offset, length, stamp, false, null, false);
        }

        public GetPast {
            if (query != null && !timeline) {
                throw new IllegalArgumentException("field 'query' requires 'timeline'");
            }
            if (timeline && (at != null || depth != null)) {
                throw new IllegalArgumentException("field 'timeline' cannot be combined with 'at' or 'depth'");
            }
            require(path, "path");
            stamp = stamp == null ? ReadStamp.NONE : stamp; // JSON may omit this field
            if (offset < 0 || length != null && length < 0 || depth != null && depth < 0) {
                throw new IllegalArgumentException("fields 'depth', 'offset' and 'length' must be at least 0");
            }
            if (after != null && !path.contains(lastPathOf(after))) {
                throw new IllegalArgumentException("field 'after' must be the 'next' of an earlier page of " + path);
            }
        }

        /** Returns the path in a {@code next}. A slash follows the path if its descendants are to be skipped too. */
        public static ZnodePath lastPathOf(String next) {
            return new ZnodePath(next.length() > 1 && next.endsWith("/") ? next.substring(0, next.length() - 1) : next);
        }

        @Override
        public ZnodePath subject() {
            return path;
        }

        /** Passes this request to the reader as an {@link Exists} request, as {@link GetHistory} does. */
        @Override
        public <R> R readBy(Reader<R> reader, int bytesMax) {
            return reader.onExists(new Exists(path, stamp), bytesMax);
        }
    }

    /**
     * {@code session.znodes}: lists the ephemeral znodes of the session in {@code stamp} in path order, as many as fit
     * one reply.
     *
     * @param after the exclusive lower bound; null to start at the first path
     */
    record ListOwned(@Nullable ZnodePath after, ReadStamp stamp) implements ReadRequest {
        public ListOwned {
            require(stamp == null ? null : stamp.session(), "stamp.session");
        }

        /** Returns null, so that no ACL is checked: a session may always list its own ephemeral znodes. */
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

    /**
     * {@code znode.unpin}: releases the point-in-time view that the peer keeps for a paged {@link Children} listing. A
     * client sends this if it stops reading before the last page.
     */
    record Unpin(long pin) implements ClientRequest {
        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onUnpin(from, this);
        }
    }

    /**
     * {@code znode.sync}: waits until this peer has applied every transaction that was committed before the request
     * arrived. Unlike in ZooKeeper (ZOOKEEPER-1675), a quorum confirms the commit position, so a subsequent read is
     * linearizable.
     */
    record Sync(ReadStamp stamp) implements ReadRequest {
        public Sync {
            stamp = stamp == null ? ReadStamp.NONE : stamp; // JSON may omit this field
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

    /** A request for a stream of {@link WatchItem}s, produced according to the subscriber's demand. */
    sealed interface StreamRequest extends ClientRequest permits Watch, Observe, RecipeRequest {
        ZnodePath path();

        /** The position to resume from; null to start now. */
        @Nullable ChangePosition from();

        /**
         * The path of the last znode that the client received. Set only if the client's previous stream ended while it
         * was still sending the current state, that is, before {@link WatchItem.Exact}; otherwise null.
         */
        @Nullable ZnodePath shown();

        /** Whether items include the data. */
        boolean data();

        /** The session that the stream belongs to, or null. */
        @Nullable SessionId session();

        /**
         * The highest zxid the client has seen, or null. The stream starts only once the peer has applied that zxid.
         */
        @Nullable Zxid atLeast();

        @Override
        default <C> void handledBy(Handler<C> handler, C from) {
            handler.onStream(from, this);
        }
    }

    /**
     * {@code watch}: streams changes.
     *
     * @param path the path to watch, which need not exist
     * @param scope the znode alone, its children, or the whole subtree
     * @param depth the number of levels below the path to include, 0 for none; if omitted, all
     * @param types the event types to report; if omitted, all. The filter does not apply while the state is being sent
     * @param from the position to resume after; null to start now. If the changes after that position are no longer
     *     retained, the stream sends {@code Reset} and the current state instead
     * @param shown the last znode received, if the previous stream ended while it was sending the state; otherwise
     *     null. Requires {@code from}
     * @param stat whether items include the stat; true if omitted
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
            scope = scope == null ? WatchScope.ZNODE : scope; // JSON may omit this field
            stat = stat == null || stat; // JSON may omit this field
            if (types != null && types.isEmpty()) {
                throw new IllegalArgumentException(
                        "watch field 'types' must not be empty; omit it to watch all event types");
            }
            types = types == null ? null : Collections.unmodifiableSortedSet(new TreeSet<>(types));
            if (depth != null && scope != WatchScope.SUBTREE) {
                throw new IllegalArgumentException("watch field 'depth' requires the scope SUBTREE, not " + scope);
            }
            requireDepth(depth);
            requireShownFits(path, from, shown);
        }
    }

    /**
     * {@code observe}: streams the current state of a subtree, and then its changes.
     *
     * @param path the root of the subtree, which need not exist
     * @param depth the number of levels below the path to include, 0 for the znode alone; if omitted, all
     * @param from the position at which an earlier stream with the same path and depth ended; null to receive the
     *     current state first
     * @param shown the last path that the client received, if the earlier stream ended while still sending the state
     *     (before {@code Exact}); otherwise null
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
     * {@code auth}: adds an authenticated identity to the connection, for as long as it is open. Invalid credentials
     * close the connection.
     *
     * @param scheme such as {@code digest}
     * @param proof the credential; {@code NAME:PASSWORD} for {@code digest}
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

    /** {@code whoami}: returns the authenticated identities of this connection. */
    record WhoAmI() implements ClientRequest {
        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onWhoAmI(from, this);
        }
    }

    /** {@code ensemble.status}: returns this peer's view of the ensemble. */
    record EnsembleStatus() implements ClientRequest {
        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onEnsembleStatus(from, this);
        }
    }

    /** {@code ensemble.members}: returns the current and the desired members, as known to this peer. */
    record ListMembers() implements ClientRequest {
        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onListMembers(from, this);
        }
    }

    /** {@code settings.list}: returns the ensemble settings, as known to this peer. */
    record ListSettings() implements ClientRequest {
        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onListSettings(from, this);
        }
    }

    /**
     * {@code settings.change}: changes ensemble settings atomically. {@code semanticsVersion} can only be raised, and
     * that cannot be undone.
     *
     * @param changes the new values, by setting name
     */
    record ChangeSettings(Map<String, Long> changes) implements ClientRequest {
        /**
         * The maximum number of changes per request. The limit exceeds the number of settings, so one request can
         * change them all.
         */
        private static final int CHANGES_MAX = 100;

        public ChangeSettings {
            require(changes, "changes");
            if (changes.isEmpty() || changes.size() > CHANGES_MAX) {
                throw new IllegalArgumentException(
                        "a request must change 1 to " + CHANGES_MAX + " settings, not " + changes.size());
            }
            changes = Map.copyOf(changes);
        }

        @Override
        public <C> void handledBy(Handler<C> handler, C from) {
            handler.onChangeSettings(from, this);
        }
    }

    /** An administrative request about the peer that receives it. */
    sealed interface PeerRequest extends ClientRequest {
        /**
         * Whether this request is open to every client. If it is not, only operators may send it while access control
         * is enabled.
         */
        default boolean needsNoOperator() {
            return false;
        }

        @Override
        default <C> void handledBy(Handler<C> handler, C from) {
            handler.onPeerRequest(from, this);
        }
    }

    /**
     * {@code peer.clients}: lists the client connections of this peer, oldest first.
     *
     * @param after the last connection of the previous page; null for the first page
     * @param limit the maximum number of connections; {@link #LIMIT_MAX} if omitted
     */
    record ListClients(@Nullable Long after, @Nullable Integer limit) implements PeerRequest {
        public static final int LIMIT_MAX = 1_000;

        public ListClients {
            if (limit != null && (limit < 1 || limit > LIMIT_MAX)) {
                throw new IllegalArgumentException(
                        "field 'limit' (the page size) must be between 1 and " + LIMIT_MAX + ", not " + limit);
            }
        }
    }

    /**
     * {@code peer.readonly}: makes this connection read-only for the rest of its life. Only a peer in read-only mode
     * accepts the request. It then answers reads from its stale state, and closes the connection when that state
     * changes or a quorum is back.
     */
    record BeginReadOnly() implements PeerRequest {
        @Override
        public boolean needsNoOperator() {
            return true;
        }
    }

    /** {@code peer.measure}: returns this peer's recent journal write latency and its free disk space. */
    record MeasurePeer() implements PeerRequest {
        @Override
        public boolean needsNoOperator() {
            return true;
        }
    }

    /**
     * {@code peer.load}: returns the clients and paths that have recently caused the most load on this peer.
     *
     * @param seconds how far to look back; {@link #SECONDS_DEFAULT} if omitted
     */
    record MeasureLoad(Integer seconds) implements PeerRequest {
        public static final int SECONDS_DEFAULT = 10;
        public static final int SECONDS_MAX = 60;

        public MeasureLoad {
            seconds = seconds == null ? SECONDS_DEFAULT : seconds; // JSON may omit this field
            if (seconds < 1 || seconds > SECONDS_MAX) {
                throw new IllegalArgumentException(
                        "field 'seconds' must be between 1 and " + SECONDS_MAX + ", not " + seconds);
            }
        }
    }

    /**
     * {@code ensemble.handover}: starts a leader transfer. A leader also starts a transfer by itself when it shuts
     * down.
     *
     * @param to the new leader; null for any peer
     */
    record HandOver(@Nullable PeerId to) implements PeerRequest {}

    /**
     * {@code peer.relay}: has another member answer an administrative request, for clients that reach only this peer.
     *
     * @param route {@code ensemble.status}, {@code peer.measure}, {@code peer.clients}, {@code peer.load} or
     *     {@code ensemble.handover}
     * @param after as in {@link ListClients}
     * @param to as in {@link HandOver}
     * @param seconds as in {@link MeasureLoad}
     */
    record Relay(
            PeerId peer,
            String route,
            @Nullable Long after,
            @Nullable PeerId to,
            @Nullable Integer seconds) implements PeerRequest {
        public Relay(PeerId peer, String route, @Nullable Long after, @Nullable PeerId to) {
            this(peer, route, after, to, null);
        }

        public Relay {
            require(peer, "peer");
            require(route, "route");
            ClientRequest relayed = request(route, after, to, seconds);
            if (after != null && !(relayed instanceof ListClients) || to != null && !(relayed instanceof HandOver)) {
                throw new IllegalArgumentException(
                        "field 'after' requires the route peer.clients, and field 'to' requires ensemble.handover");
            }
            if (seconds != null && !(relayed instanceof MeasureLoad)) {
                throw new IllegalArgumentException("field 'seconds' requires the route peer.load");
            }
        }

        /** The request that the other member answers. */
        public ClientRequest relayed() {
            return request(route, after, to, seconds);
        }

        private static ClientRequest request(
                String route, @Nullable Long after, @Nullable PeerId to, @Nullable Integer seconds) {
            return switch (route) {
                case "ensemble.status" -> new EnsembleStatus();
                case "peer.measure" -> new MeasurePeer();
                case "peer.clients" -> new ListClients(after, null);
                case "peer.load" -> new MeasureLoad(seconds == null ? MeasureLoad.SECONDS_DEFAULT : seconds);
                case "ensemble.handover" -> new HandOver(to);
                default ->
                    throw new IllegalArgumentException(
                            "field 'route' must be ensemble.status, peer.measure, peer.clients, peer.load or"
                                    + " ensemble.handover");
            };
        }

        @Override
        public boolean needsNoOperator() {
            return !(relayed() instanceof PeerRequest request) || request.needsNoOperator();
        }
    }

    private static void requireSession(List<Operation> operations, @Nullable WriteStamp stamp) {
        RecipeArguments.checkTransaction(operations, stamp);
        for (Operation operation : operations) {
            if (stamp == null
                    && operation instanceof Operation.Create create
                    && create.mode().isEphemeral()) {
                throw new IllegalArgumentException(
                        "an ephemeral znode needs a session, but the request has no 'stamp' field to identify"
                                + " the session");
            }
        }
    }

    private static void requireShownFits(ZnodePath path, @Nullable ChangePosition from, @Nullable ZnodePath shown) {
        if (shown != null && from == null) {
            throw new IllegalArgumentException(
                    "field 'from' is required when a stream is resumed with field 'shown' (the last znode received)");
        }
        if (shown != null && !path.contains(shown)) {
            throw new IllegalArgumentException(
                    "field 'shown' (the last znode received) must be " + path + " or a path below it, not " + shown);
        }
    }

    private static void requireDepth(@Nullable Integer depth) {
        if (depth != null && depth < 0) {
            throw new IllegalArgumentException("watch field 'depth' must be at least 0, but is " + depth);
        }
    }
}
