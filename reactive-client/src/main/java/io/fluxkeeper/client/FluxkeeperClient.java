package io.fluxkeeper.client;

import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.session.StatusRequest;
import io.fluxkeeper.client.watch.StreamSpec;
import io.fluxkeeper.client.watch.WatchFlux;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.protocol.ReadOperation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;

/**
 * A client of the ensemble, with one session (or none, see {@link FluxkeeperClientBuilder#withoutSession}).
 *
 * <p><b>Guarantees.</b> A write in a session is applied exactly once, even if peers fail, and a client's writes are
 * applied in subscription order. A read never returns state older than what this client has seen or written. A watch
 * neither misses nor repeats a change. If the connected peer fails, the client fails over to another peer while its
 * calls wait. When the session expires, the client closes, unless it is {@link FluxkeeperClientBuilder#lasting}.
 *
 * <p><b>Reactive behaviour.</b> Every {@code Mono} is cold: nothing is sent until you subscribe, and every subscription
 * is a new call. Nothing blocks. Signals arrive on the client's event loop, so subscribers must not block; use
 * {@code publishOn} for blocking work. Cancelling a read aborts it. Cancelling a write drops it only while it is still
 * queued; once it has a cxid (its sequence number in the session), it is applied anyway and only the response is
 * discarded. Failures are {@link FluxkeeperException}s. Thread-safe.
 */
public final class FluxkeeperClient {
    /**
     * A dummy write stamp (session id and cxid), used only to construct a request so that its arguments are validated.
     * The session assigns the real stamp later.
     */
    private static final WriteStamp ANY_STAMP = new WriteStamp(new SessionId(1), 1, 0);

    private final ClientSession session;

    /** The session that writes are restricted to; null for any session. */
    private final @Nullable SessionId boundSession;

    private final RootPath root;

    FluxkeeperClient(ClientSession session, RootPath root) {
        this(session, null, root);
    }

    private FluxkeeperClient(ClientSession session, @Nullable SessionId boundSession, RootPath root) {
        this.session = session;
        this.boundSession = boundSession;
        this.root = root;
    }

    /** Returns a builder for a new client. */
    public static FluxkeeperClientBuilder builder() {
        return new FluxkeeperClientBuilder();
    }

    /** The znode that this client sees as {@code /} (its chroot); see {@link FluxkeeperClientBuilder#root(String)}. */
    public ZnodePath root() {
        return root.top();
    }

    /**
     * Returns a view of this client that uses absolute paths, to reach znodes outside its root. Closing the view closes
     * this client.
     */
    public FluxkeeperClient withoutRoot() {
        return new FluxkeeperClient(session, boundSession, RootPath.NONE);
    }

    /**
     * Returns a convenience API for one path. Its methods return plain values, such as text, parsed JSON or a
     * {@link Znode}, instead of full server responses.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public ZnodeHandle at(String path) {
        return new ZnodeHandle(this, ZnodePath.of(path));
    }

    /**
     * Creates a persistent znode.
     *
     * @param data null is distinct from empty; must not be modified before the response arrives
     */
    public Mono<ServerReply.Created> create(String path, byte @Nullable [] data) {
        return create(path, data, CreateMode.PERSISTENT);
    }

    /**
     * Creates a znode. Fails with {@link NodeExistsException}, or with {@link NoNodeException} if the parent is
     * missing.
     *
     * @param path in a sequential mode, the prefix before the sequence number, which may end with {@code /}; the
     *     response has the full path
     * @param data null is distinct from empty; must not be modified before the response arrives
     */
    public Mono<ServerReply.Created> create(String path, byte @Nullable [] data, CreateMode mode) {
        return create(path, data, mode, null);
    }

    /**
     * Like {@link #create(String, byte[], CreateMode)}, with an ACL.
     *
     * @param acl the access control list; null for unrestricted access
     */
    public Mono<ServerReply.Created> create(
            String path, byte @Nullable [] data, CreateMode mode, @Nullable List<Acl> acl) {
        return create(path, data, mode, acl, null);
    }

    /**
     * Like {@link #create(String, byte[], CreateMode, List)}, with a TTL.
     *
     * @param timeToLive the service deletes the znode once it has no children and has not been modified for this long;
     *     null for no TTL
     */
    public Mono<ServerReply.Created> create(
            String path,
            byte @Nullable [] data,
            CreateMode mode,
            @Nullable List<Acl> acl,
            @Nullable Duration timeToLive) {
        return create(new CreateSpec(path, NullableBytes.of(data), mode, acl, timeToLive, Set.of()));
    }

    /**
     * Creates a persistent znode and its missing parents in one transaction. For other modes, use
     * {@link CreateSpec#withParents}.
     */
    public Mono<ServerReply.Created> createWithParents(String path, byte @Nullable [] data) {
        return create(CreateSpec.of(path).data(data).withParents());
    }

    /** Creates a persistent znode, or leaves an existing one unchanged; see {@link CreateSpec#orGet}. */
    public Mono<ServerReply.Created> createOrGet(String path, byte @Nullable [] data) {
        return create(CreateSpec.of(path).data(data).orGet());
    }

    /** Creates the znode described by the spec. Fails like {@link #create(String, byte[], CreateMode)}. */
    public Mono<ServerReply.Created> create(CreateSpec spec) {
        return checked(() -> {
            if (!root.isNone() && "/".equals(spec.path()) && !spec.mode().isSequential()) {
                FluxkeeperClient whole = withoutRoot();
                return MissingZnodes.withParents(whole, root(), whole.create(spec.at(root())));
            }
            Operation.Create create = RootPrefixer.create(root, spec.operation());
            if (create.mode().isEphemeral() && !session.options().session()) {
                throw new IllegalArgumentException("an ephemeral znode needs a session; this client has none");
            }
            return session.write(
                    Routes.ZNODE_CREATE,
                    boundSession,
                    stamp -> new ClientRequest.Create(
                            create.path(),
                            NullableBytes.of(create.data()),
                            create.mode(),
                            create.acl(),
                            create.ttl(),
                            create.options(),
                            stamp));
        });
    }

    /** Reads a znode's data and stat. Fails with {@link NoNodeException} if it does not exist. */
    public Mono<ServerReply.Data> get(String path) {
        return get(path, Freshness.local());
    }

    /**
     * Like {@link #get(String)}, with the given freshness. Data that is too large for one response is read in parts and
     * reassembled.
     */
    public Mono<ServerReply.Data> get(String path, Freshness freshness) {
        return checked(() -> {
            ZnodePath znode = root.resolve(path);
            return session.read(Routes.ZNODE_GET, freshness, stamp -> new ClientRequest.GetData(znode, stamp))
                    .onErrorResume(
                            BadRequestException.class,
                            refused -> refused.code() == ErrorCode.REPLY_TOO_LARGE
                                    ? ChunkedRead.whole(session, znode, freshness)
                                    : Mono.error(refused));
        });
    }

    /**
     * Streams the data in parts, with back-pressure and at most one part buffered. All parts belong to the same
     * version, and their stat has the total length. Fails with {@link ValueChangedException} if the data is replaced
     * before the last part has been read.
     *
     * @param bytesMax maximum size of a part, at least 1; the service may send smaller parts
     */
    public Flux<ServerReply.Data> getInParts(String path, int bytesMax, Freshness freshness) {
        return checkedFlux(() -> {
            ZnodePath znode = root.resolve(path);
            new ClientRequest.GetData(znode, 0, bytesMax, null, ReadStamp.NONE); // validates the arguments
            return ChunkedRead.of(session, znode, bytesMax, freshness);
        });
    }

    /**
     * Reads the ACL (null if access is unrestricted) and the stat, whose {@code aversion} is the ACL's version. Digests
     * are hidden from clients that may not change the ACL.
     */
    public Mono<ServerReply.Access> acl(String path) {
        return checked(() -> {
            ZnodePath znode = root.resolve(path);
            return session.read(Routes.ACL_GET, Freshness.local(), stamp -> new ClientRequest.GetAcl(znode, stamp));
        });
    }

    /**
     * Replaces the ACL regardless of its version.
     *
     * @param acl null for unrestricted access
     */
    public Mono<ServerReply.AclSet> setAcl(String path, @Nullable List<Acl> acl) {
        return setAcl(path, acl, Operation.ANY_VERSION);
    }

    /** Replaces the ACL if it has this version ({@code aversion}); otherwise fails with {@link BadVersionException}. */
    public Mono<ServerReply.AclSet> setAcl(String path, @Nullable List<Acl> acl, int version) {
        return checked(() -> {
            Operation.SetAcl set = new Operation.SetAcl(root.resolve(path), acl, version);
            return session.write(
                    Routes.ACL_SET,
                    boundSession,
                    stamp -> new ClientRequest.SetAcl(set.path(), set.acl(), version, stamp));
        });
    }

    /** Reads the quota of a subtree: its limits and its current usage in znodes and bytes. Empty if it has no quota. */
    public Mono<Quota> quota(String path) {
        return checked(() -> new QuotaZnodes(withoutRoot(), root.resolve(path)).read());
    }

    /**
     * Sets the quota of a subtree, replacing all previous limits. Later writes that would exceed a hard limit fail with
     * {@link ErrorCode#QUOTA_EXCEEDED}. Fails with {@link NoNodeException} if the znode does not exist.
     */
    public Mono<Void> setQuota(String path, QuotaLimits limits) {
        return checked(() -> new QuotaZnodes(withoutRoot(), root.resolve(path)).set(limits));
    }

    /** Removes the quota of a subtree. Fails with {@link NoNodeException} if it has none. */
    public Mono<Void> deleteQuota(String path) {
        return checked(() -> new QuotaZnodes(withoutRoot(), root.resolve(path)).delete());
    }

    /** Returns this client's identities at the connected peer; see {@link FluxkeeperClientBuilder#authenticate}. */
    public Mono<List<Identity>> whoAmI() {
        return session.read(Routes.WHO_AM_I, stamp -> new ClientRequest.WhoAmI())
                .map(ServerReply.WhoIs::identities);
    }

    /** Reads a znode's stat; empty if the znode does not exist. */
    public Mono<Stat> exists(String path) {
        return exists(path, Freshness.local());
    }

    /** Like {@link #exists(String)}, with the given freshness. */
    public Mono<Stat> exists(String path, Freshness freshness) {
        return existence(path, freshness).mapNotNull(ServerReply.Existence::stat);
    }

    /** Reads a znode's stat (null if it does not exist), together with the zxid at which it was read. */
    public Mono<ServerReply.Existence> existence(String path, Freshness freshness) {
        return checked(() -> {
            ZnodePath znode = root.resolve(path);
            return session.read(Routes.ZNODE_EXISTS, freshness, stamp -> new ClientRequest.Exists(znode, stamp));
        });
    }

    /** Replaces the data regardless of its version. Fails with {@link NoNodeException} if the znode does not exist. */
    public Mono<ServerReply.DataSet> set(String path, byte @Nullable [] data) {
        return set(path, data, Operation.ANY_VERSION);
    }

    /** Replaces the data if the znode has this version; otherwise fails with {@link BadVersionException}. */
    public Mono<ServerReply.DataSet> set(String path, byte @Nullable [] data, int version) {
        return checked(() -> set(new Operation.SetData(root.resolve(path), NullableBytes.of(data), version)));
    }

    /**
     * Replaces the data and returns the old value in {@code previous}. Fails with {@link BadRequestException} and
     * changes nothing if the old value exceeds {@link Previous#BYTES_MAX} bytes.
     */
    public Mono<ServerReply.DataSet> getAndSet(String path, byte @Nullable [] data) {
        return getAndSet(path, data, Operation.ANY_VERSION);
    }

    /**
     * Like {@link #getAndSet(String, byte[])}, but fails with {@link BadVersionException} unless the znode has this
     * version.
     */
    public Mono<ServerReply.DataSet> getAndSet(String path, byte @Nullable [] data, int version) {
        return checked(() -> set(new Operation.SetData(root.resolve(path), NullableBytes.of(data), version, true)));
    }

    private Mono<ServerReply.DataSet> set(Operation.SetData set) {
        return session.write(
                Routes.ZNODE_SET,
                boundSession,
                stamp -> new ClientRequest.SetData(
                        set.path(), NullableBytes.of(set.data()), set.version(), set.previous(), stamp));
    }

    /** Deletes a znode regardless of its version. Fails with {@link NotEmptyException} if it has children. */
    public Mono<ServerReply.Deleted> delete(String path) {
        return delete(path, Operation.ANY_VERSION);
    }

    /** Deletes a znode if it has this version; otherwise fails with {@link BadVersionException}. */
    public Mono<ServerReply.Deleted> delete(String path, int version) {
        return checked(() -> delete(new Operation.Delete(root.resolve(path), version)));
    }

    /** Deletes a znode and returns its old value in {@code previous}, like {@link #getAndSet}. */
    public Mono<ServerReply.Deleted> getAndDelete(String path) {
        return getAndDelete(path, Operation.ANY_VERSION);
    }

    /**
     * Like {@link #getAndDelete(String)}, but fails with {@link BadVersionException} unless the znode has this version.
     */
    public Mono<ServerReply.Deleted> getAndDelete(String path, int version) {
        return checked(() -> delete(new Operation.Delete(root.resolve(path), version, true)));
    }

    private Mono<ServerReply.Deleted> delete(Operation.Delete delete) {
        return session.write(
                Routes.ZNODE_DELETE,
                boundSession,
                stamp -> new ClientRequest.Delete(delete.path(), delete.version(), delete.previous(), stamp));
    }

    /**
     * Deletes a subtree in reverse path order, in transactions of up to 1,000 znodes. Emits the response to each
     * transaction and continues until the subtree is gone or the subscriber cancels. Fails with {@link NoNodeException}
     * if the znode does not exist.
     */
    public Flux<ServerReply.SubtreeDeleted> deleteSubtree(String path) {
        return deleteSubtree(path, false).expand(done -> done.more() ? deleteRest(path) : Mono.empty());
    }

    /** Deletes the next batch of a subtree. Tolerates another client deleting the subtree concurrently. */
    private Mono<ServerReply.SubtreeDeleted> deleteRest(String path) {
        return deleteSubtree(path, false).onErrorComplete(NoNodeException.class);
    }

    /**
     * Deletes as much of a subtree as fits in one transaction. The response says whether any znodes remain.
     *
     * @param whole deletes all znodes or none; fails with {@link NotEmptyException} if there are too many
     */
    public Mono<ServerReply.SubtreeDeleted> deleteSubtree(String path, boolean whole) {
        return checked(() -> {
            Operation.DeleteSubtree delete = new Operation.DeleteSubtree(root.resolve(path), whole);
            return session.write(
                    Routes.SUBTREE_DELETE,
                    boundSession,
                    stamp -> new ClientRequest.DeleteSubtree(delete.path(), whole, stamp));
        });
    }

    /**
     * Reads the sorted names of all children. Fails with {@link BadRequestException} if they do not fit in one
     * response; use {@link #childNames} in that case.
     */
    public Mono<ServerReply.ChildNames> children(String path) {
        return children(path, Freshness.local());
    }

    /** Like {@link #children(String)}, with the given freshness. */
    public Mono<ServerReply.ChildNames> children(String path, Freshness freshness) {
        return children(path, null, null, freshness);
    }

    /**
     * Reads one page of sorted child names.
     *
     * @param after the name to continue after; null to start with the first
     * @param limit the maximum number of names, 1 to 10,000; null for as many as fit in one response
     */
    public Mono<ServerReply.ChildNames> children(String path, @Nullable String after, @Nullable Integer limit) {
        return children(path, after, limit, Freshness.local());
    }

    /** Like {@link #children(String, String, Integer)}, with the given freshness. */
    public Mono<ServerReply.ChildNames> children(
            String path, @Nullable String after, @Nullable Integer limit, Freshness freshness) {
        return checked(() -> {
            ClientRequest.Children first = new ClientRequest.Children(root.resolve(path), after, limit, ReadStamp.NONE);
            return session.read(
                    Routes.ZNODE_CHILDREN,
                    freshness,
                    stamp -> new ClientRequest.Children(first.path(), after, limit, stamp));
        });
    }

    /**
     * Streams the sorted names of any number of children, with back-pressure and at most two pages buffered. Fails with
     * {@link NoNodeException} if the znode does not exist. A pinned (point-in-time) listing may end early with
     * {@link ListingEndedException}, which says where to continue.
     */
    public Flux<String> childNames(ChildrenSpec spec) {
        return childPages(spec).materialize().concatMapIterable(FluxkeeperClient::namesOf, 1);
    }

    /**
     * Returns the names in a page, or throws if the signal is an error. {@link #childNames} queues errors behind the
     * pages so that an error cannot overtake buffered names. A {@link ListingEndedException} tells the caller to resume
     * after the last name fetched, so the caller would otherwise miss those names.
     */
    private static List<String> namesOf(Signal<ServerReply.ChildNames> signal) {
        Throwable failure = signal.getThrowable();
        if (failure != null) {
            throw Exceptions.propagate(failure);
        }
        ServerReply.ChildNames page = signal.get();
        return page == null ? List.of() : page.names();
    }

    /**
     * Like {@link #childNames}, but emits whole pages. Each page includes the zxid at which it was read, and the parent
     * znode's stat at that zxid.
     */
    public Flux<ServerReply.ChildNames> childPages(ChildrenSpec spec) {
        return checkedFlux(() -> ChildrenListing.pages(session, RootPrefixer.spec(root, spec)));
    }

    /**
     * Streams all children in name order with their stats and optionally their data, with back-pressure and at most two
     * pages buffered. A child that this client may not read has only its name. Each page is read at a different point
     * in time. Fails with {@link NoNodeException} if the znode does not exist.
     */
    public Flux<ListedChild> list(ChildrenSpec spec, boolean data) {
        return checkedFlux(() -> new ChildStatsListing(session, RootPrefixer.spec(root, spec), data).all());
    }

    /** Reads the first page of {@link #list}, for callers that do their own paging. */
    public Mono<ServerReply.Listed> listPage(ChildrenSpec spec, boolean data) {
        return checked(() -> new ChildStatsListing(session, RootPrefixer.spec(root, spec), data).first());
    }

    /**
     * Streams the sorted paths of the ephemeral znodes owned by this client's session. Each page is read at a different
     * point in time. Fails with {@link BadRequestException} if the client has no session.
     */
    public Flux<ZnodePath> ephemerals() {
        return checkedFlux(() -> {
            if (!session.options().session()) {
                throw new IllegalArgumentException("this client has no session, and owns no ephemeral znodes");
            }
            return ownedAfter(null)
                    .expand(page -> page.more()
                            ? ownedAfter(page.paths().get(page.paths().size() - 1))
                            : Mono.empty())
                    .concatMapIterable(ServerReply.Owned::paths, 1)
                    .filter(root()::contains);
        });
    }

    private Mono<ServerReply.Owned> ownedAfter(@Nullable ZnodePath last) {
        return session.read(Routes.SESSION_ZNODES, stamp -> new ClientRequest.ListOwned(last, stamp));
    }

    /** Runs up to 1,000 reads against the same state. Each read succeeds or fails individually. */
    public Mono<ServerReply.ManyRead> multiRead(List<ReadOperation> reads) {
        return multiRead(reads, Freshness.local());
    }

    /** Like {@link #multiRead(List)}, with the given freshness. */
    public Mono<ServerReply.ManyRead> multiRead(List<ReadOperation> reads, Freshness freshness) {
        return checked(() -> {
            ClientRequest.MultiRead all = new ClientRequest.MultiRead(RootPrefixer.reads(root, reads), ReadStamp.NONE);
            return session.read(
                    Routes.ZNODE_MULTI_READ, freshness, stamp -> new ClientRequest.MultiRead(all.reads(), stamp));
        });
    }

    /** Collects operations for one transaction. */
    public MultiBuilder multi() {
        return new MultiBuilder(this);
    }

    /**
     * Applies the operations atomically. If one is rejected, none is applied and the exception says which one failed.
     */
    public Mono<ServerReply.MultiDone> multi(List<Operation> operations) {
        return checked(() -> {
            if (!session.options().session()) {
                new ClientRequest.Multi(operations, null); // throws on an ephemeral create, which needs a session
            }
            List<Operation> all = RootPrefixer.operations(root, operations);
            if (all.isEmpty() || all.size() > ClientRequest.MULTI_OPERATIONS_MAX) {
                throw new IllegalArgumentException("a multi transaction must have 1.."
                        + ClientRequest.MULTI_OPERATIONS_MAX + " operations, not " + all.size());
            }
            return session.write(Routes.ZNODE_MULTI, boundSession, stamp -> new ClientRequest.Multi(all, stamp));
        });
    }

    /**
     * Starts a conditional transaction, which applies one list of operations if all conditions hold and another list
     * otherwise:
     *
     * <pre>{@code
     * client.when(Condition.absent("/leader"), Condition.version("/config", 3))
     *         .then(multi -> multi.create("/leader", me, CreateMode.EPHEMERAL))
     *         .otherwise(multi -> multi.set("/missed", me, -1))
     *         .commit()
     * }</pre>
     */
    public WhenBuilder when(Condition... conditions) {
        return new WhenBuilder(this, List.of(conditions));
    }

    Mono<ServerReply.Chosen> when(List<Condition> conditions, List<Operation> then, List<Operation> otherwise) {
        return checked(() -> {
            boolean numbered = session.options().session();
            ClientRequest.When valid = new ClientRequest.When(
                    RootPrefixer.conditions(root, conditions),
                    RootPrefixer.operations(root, then),
                    RootPrefixer.operations(root, otherwise),
                    numbered ? ANY_STAMP : null);
            return session.write(
                    Routes.ZNODE_WHEN,
                    boundSession,
                    stamp -> new ClientRequest.When(valid.when(), valid.then(), valid.otherwise(), stamp));
        });
    }

    /**
     * The highest zxid this client has seen, initially {@link Zxid#ZERO}. Another client can pass this zxid to
     * {@link Freshness#atLeast} to see everything that this client has seen.
     */
    public Zxid lastSeen() {
        return session.lastSeen();
    }

    /**
     * Brings the connected peer up to date. Reads issued after the response see every write that was acknowledged to
     * any client before this call.
     */
    public Mono<ServerReply.Synced> sync() {
        return session.read(Routes.ZNODE_SYNC, ClientRequest.Sync::new);
    }

    /** The connected peer's view of itself and the ensemble. */
    public Mono<ServerReply.Status> status() {
        return session.read(Routes.ENSEMBLE_STATUS, stamp -> new ClientRequest.EnsembleStatus());
    }

    /** Returns the administrative operations on the connected peer. */
    public PeerOperations peer() {
        return new PeerOperations(session);
    }

    /** Returns the API with which operators manage user accounts. */
    public UserAccounts users() {
        return new UserAccounts(withoutRoot());
    }

    /** Returns the API for listing and changing the ensemble's membership. */
    public EnsembleMembers members() {
        return new EnsembleMembers(withoutRoot());
    }

    Mono<ServerReply.Members> listMembers() {
        return session.read(Routes.ENSEMBLE_MEMBERS, stamp -> new ClientRequest.ListMembers());
    }

    /** The ensemble's settings, as the connected peer knows them. */
    public Mono<ServerReply.Settings> settings() {
        return session.read(Routes.SETTINGS_LIST, stamp -> new ClientRequest.ListSettings());
    }

    /**
     * Changes ensemble settings atomically; {@link #settings} lists the allowed values. The request is retried until it
     * gets a response and is not ordered with the session's writes. {@code semanticsVersion} can only be raised, after
     * which older releases can no longer read the data.
     */
    public Mono<ServerReply.SettingsChanged> changeSettings(Map<String, Long> changes) {
        return checked(() -> {
            ClientRequest.ChangeSettings request = new ClientRequest.ChangeSettings(changes);
            return session.read(Routes.SETTINGS_CHANGE, stamp -> request);
        });
    }

    /** Like {@link #statusOfAllPeers(Duration)}, with {@code connectTimeout} as the timeout. */
    public Flux<PeerStatus> statusOfAllPeers() {
        return statusOfAllPeers(session.options().connectTimeout());
    }

    /**
     * Like {@link #status()}, but for each of this client's addresses, in order. The peers are queried in parallel over
     * separate connections.
     *
     * @param timeout for the whole call; a peer that has not responded by then is reported as unreachable
     */
    public Flux<PeerStatus> statusOfAllPeers(Duration timeout) {
        return checkedFlux(() -> {
            ClientOptions.positive("timeout", timeout);
            return Flux.defer(() -> StatusRequest.queryAll(
                    session.options(), timeout, session.loop().another()));
        });
    }

    /** Watches one znode from now on, without data; see {@link #watch(WatchSpec)}. */
    public Flux<TreeEvent> watch(String path) {
        return checkedFlux(() -> watched(WatchSpec.znode(path)));
    }

    /**
     * Streams the changes selected by the spec. Cold: each subscription is a separate watch, which starts at the spec's
     * position or, without one, when a peer accepts the watch. The watch emits one event per change, in zxid order,
     * without gaps or duplicates, across reconnects to any peer. If missed changes are no longer retained, the watch
     * emits {@link TreeEvent.Reset} and the current state instead, and continues from there.
     *
     * <p>The watch honours back-pressure and buffers at most 2 events (or 10,000 paths if conflated); the service
     * resumes from the last position when there is demand again. Signals arrive on the client's event loop. The stream
     * completes when the client is closed. It fails with {@link SessionExpiredException} if session expiry closes the
     * client, and with {@link SubscriberStalledException} if the subscriber requests nothing for too long.
     */
    public Flux<TreeEvent> watch(WatchSpec spec) {
        return checkedFlux(() -> watched(spec));
    }

    private Flux<TreeEvent> watched(WatchSpec spec) {
        return new WatchFlux(new StreamSpec.Watched(RootPrefixer.spec(root, spec)), session);
    }

    /**
     * Streams the current state of a subtree and then its changes. The stream emits {@link TreeEvent.Reset}, the znodes
     * in path order, {@link TreeEvent.Exact}, and then every later change. Back-pressure, reconnects and termination
     * work as in {@link #watch(WatchSpec)}. If you apply every event to a local map, the map matches the service's
     * state when {@code Exact} arrives, and again after the last event of each later transaction.
     */
    public Flux<TreeEvent> observe(ObserveSpec spec) {
        return checkedFlux(() -> observed(spec));
    }

    private Flux<TreeEvent> observed(ObserveSpec spec) {
        Flux<TreeEvent> events = new WatchFlux(new StreamSpec.Observed(RootPrefixer.spec(root, spec)), session);
        return spec.endsAtExact()
                ? events.concatWith(Mono.error(ClientClosedException::new)).takeUntil(TreeEvent.Exact.class::isInstance)
                : events;
    }

    /** Observes a subtree with its data; see {@link #observe(ObserveSpec)}. */
    public Flux<TreeEvent> observe(String path) {
        return checkedFlux(() -> observed(ObserveSpec.subtree(path).includingData()));
    }

    /** Maintains an in-memory copy of a subtree until the cache or the client is closed. */
    public ZnodeCache cache(ObserveSpec spec) {
        return new ZnodeCache(observe(spec));
    }

    /**
     * Streams the connection state as measured by the client's clock ({@link SessionState}): the current state
     * immediately, then every change. Completes when the client is closed or, unless the client is {@linkplain
     * FluxkeeperClientBuilder#lasting lasting}, when its session expires. A slow subscriber may miss states, but never
     * the latest. The first state is emitted on the subscribing thread, later ones on the client's event loop.
     */
    public Flux<SessionState> sessionStates() {
        return session.states();
    }

    /**
     * Streams an event whenever this client opens or loses a session. If a session is already open, the stream starts
     * with its {@link SessionEvent.Opened} event. A slow subscriber may skip whole sessions: it is told that the last
     * session it saw was lost, and then that the current session was opened. The stream completes when the client
     * terminates, and is empty for a client without a session. The first event is emitted on the subscribing thread,
     * later ones on the client's event loop. A session's {@code Opened} event precedes all responses to writes in that
     * session.
     */
    public Flux<SessionEvent> sessionEvents() {
        return session.events();
    }

    /**
     * Returns a view of this client whose writes are bound to one session, for use by a leader or lock holder. Once
     * that session has ended, the view's writes fail with {@link SessionExpiredException}. Without the view, a
     * {@linkplain FluxkeeperClientBuilder#lasting lasting} client would send them in its next session. The view's
     * {@link #leaseLeft} also refers to the bound session. Closing the view closes this client.
     *
     * @param opened the session id from {@link SessionEvent.Opened}
     */
    public FluxkeeperClient inSession(SessionId opened) {
        return new FluxkeeperClient(session, opened, root);
    }

    /**
     * The remaining lease: how long the session is guaranteed to stay alive without further contact with the service,
     * measured from when the last acknowledged heartbeat was sent. At zero, another client may hold this session's
     * locks.
     */
    public Duration leaseLeft() {
        return session.leaseLeft(boundSession);
    }

    /**
     * Returns how long the session survives without contact with the service. This is the timeout that the client
     * requested, unless the service adjusted it. Returns zero for a client without a session.
     */
    public Duration sessionTimeout() {
        return session.timeout();
    }

    /**
     * Closes the session after all earlier writes, which deletes its ephemeral znodes. Later calls fail with
     * {@link ClientClosedException}. Completes when the service confirms, or else after {@code requestTimeout}, in
     * which case the session is left to expire. Cancelling has no effect.
     */
    public Mono<Void> close() {
        return session.close();
    }

    /**
     * Turns invalid arguments into an error signal and makes the paths in the response relative to the client's root.
     * Every call that takes a path must pass through here exactly once.
     */
    private <T> Mono<T> checked(Supplier<Mono<T>> call) {
        try {
            return root.relative(call.get());
        } catch (IllegalArgumentException invalid) {
            return Mono.error(badArguments(invalid));
        }
    }

    private <T> Flux<T> checkedFlux(Supplier<Flux<T>> stream) {
        try {
            return root.relative(stream.get());
        } catch (IllegalArgumentException invalid) {
            return Flux.error(badArguments(invalid));
        }
    }

    static BadRequestException badArguments(IllegalArgumentException invalid) {
        return new BadRequestException(ErrorCode.BAD_ARGUMENTS, String.valueOf(invalid.getMessage()), invalid);
    }
}
