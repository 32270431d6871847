package io.fluxkeeper.client;

import io.fluxkeeper.client.connection.NullableBytes;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.session.StatusRequest;
import io.fluxkeeper.client.watch.StreamSpec;
import io.fluxkeeper.client.watch.WatchFlux;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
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
 * <p><b>Guarantees.</b> A write in a session is applied exactly once, even if peers fail meanwhile, and the writes of one
 * client are applied in the order they were subscribed to. A read never returns a state older than what this client has
 * seen or written. A watch neither misses nor repeats a change. If its peer fails, the client continues at another one
 * while its calls wait. If the service ends the session, the client ends too, unless it is a
 * {@link FluxkeeperClientBuilder#lasting} one.
 *
 * <p><b>Reactive behaviour.</b> Every {@code Mono} is cold: nothing is sent until you subscribe, and every subscription is
 * a new call. Nothing blocks. Signals arrive on the client's event loop, so subscribers must not block there; use
 * {@code publishOn} if you must. Cancelling a read ends it. Cancelling a write prevents it while it is queued; once it
 * has a number, it is applied anyway and only its answer is dropped. Failures are {@link FluxkeeperException}s.
 * Thread-safe.
 */
public final class FluxkeeperClient {
    /** To check a request before it has its own. */
    private static final WriteStamp ANY_STAMP = new WriteStamp(new SessionId(1), 1, 0);

    private final ClientSession session;

    /** The session its writes must be made in; null for any. */
    private final @Nullable SessionId only;

    private final RootPath root;

    FluxkeeperClient(ClientSession session, RootPath root) {
        this(session, null, root);
    }

    private FluxkeeperClient(ClientSession session, @Nullable SessionId only, RootPath root) {
        this.session = session;
        this.only = only;
        this.root = root;
    }

    /** Starts here. */
    public static FluxkeeperClientBuilder builder() {
        return new FluxkeeperClientBuilder();
    }

    /** The znode of the ensemble that this client sees as {@code /}; see {@link FluxkeeperClientBuilder#root(String)}. */
    public ZnodePath root() {
        return root.top();
    }

    /** This client with the ensemble's own paths, for znodes outside its root. Closing it closes this client. */
    public FluxkeeperClient withoutRoot() {
        return new FluxkeeperClient(session, only, RootPath.NONE);
    }

    /**
     * The everyday calls for one path, with text, objects and znodes as results.
     *
     * @throws IllegalArgumentException that says what is wrong with the path
     */
    public ZnodeHandle at(String path) {
        return new ZnodeHandle(this, ZnodePath.of(path));
    }

    /** Creates a persistent znode. @param data null differs from empty; do not change it before the reply */
    public Mono<ServerReply.Created> create(String path, byte @Nullable [] data) {
        return create(path, data, CreateMode.PERSISTENT);
    }

    /**
     * Creates a znode. Fails with {@link NodeExistsException}, or with {@link NoNodeException} if it has no parent.
     *
     * @param path in a sequential mode without the number, which the reply has; it may then end with {@code /}
     * @param data null differs from empty; do not change it before the reply
     */
    public Mono<ServerReply.Created> create(String path, byte @Nullable [] data, CreateMode mode) {
        return create(path, data, mode, null);
    }

    /** Like {@link #create(String, byte[], CreateMode)}. @param acl who may do what; null to let everybody do everything */
    public Mono<ServerReply.Created> create(
            String path, byte @Nullable [] data, CreateMode mode, @Nullable List<Acl> acl) {
        return create(path, data, mode, acl, null);
    }

    /**
     * Like {@link #create(String, byte[], CreateMode, List)}.
     *
     * @param timeToLive the service deletes the znode when nobody has set it for so long and it has no children; null for
     *     never
     */
    public Mono<ServerReply.Created> create(
            String path,
            byte @Nullable [] data,
            CreateMode mode,
            @Nullable List<Acl> acl,
            @Nullable Duration timeToLive) {
        return create(new CreateSpec(path, NullableBytes.of(data), mode, acl, timeToLive, Set.of()));
    }

    /** Creates a persistent znode and its missing parents, in one transaction; more with {@link CreateSpec#withParents}. */
    public Mono<ServerReply.Created> createWithParents(String path, byte @Nullable [] data) {
        return create(CreateSpec.of(path).data(data).withParents());
    }

    /** Creates a persistent znode, unless there is one, which stays as it is; see {@link CreateSpec#orGet}. */
    public Mono<ServerReply.Created> createOrGet(String path, byte @Nullable [] data) {
        return create(CreateSpec.of(path).data(data).orGet());
    }

    /** Creates a znode with everything that the spec says; fails like {@link #create(String, byte[], CreateMode)}. */
    public Mono<ServerReply.Created> create(CreateSpec spec) {
        return checked(() -> {
            if (!root.isNone() && "/".equals(spec.path()) && !spec.mode().isSequential()) {
                FluxkeeperClient whole = withoutRoot();
                return MissingZnodes.withParents(whole, root(), whole.create(spec.at(root())));
            }
            Operation.Create create = BelowRoot.create(root, spec.operation());
            if (create.mode().isEphemeral() && !session.options().session()) {
                throw new IllegalArgumentException("an ephemeral znode needs a session; this client has none");
            }
            return session.write(
                    Routes.ZNODE_CREATE,
                    only,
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

    /** Data and stat; fails with {@link NoNodeException}. */
    public Mono<ServerReply.Data> get(String path) {
        return get(path, Freshness.local());
    }

    /**
     * Like {@link #get(String)}, with that freshness. Data that is too long for one reply is read in parts and put
     * together.
     */
    public Mono<ServerReply.Data> get(String path, Freshness freshness) {
        return checked(() -> {
            ZnodePath znode = root.resolve(path);
            return session.read(Routes.ZNODE_GET, freshness, stamp -> new ClientRequest.GetData(znode, stamp))
                    .onErrorResume(
                            BadRequestException.class,
                            refused -> refused.code() == ErrorCode.REPLY_TOO_LARGE
                                    ? DataInParts.whole(session, znode, freshness)
                                    : Mono.error(refused));
        });
    }

    /**
     * The data in parts, on demand, with at most one part buffered. All parts have the same version; their stat has the
     * total length. Fails with {@link ValueChangedException} if the data is replaced before the last part has been
     * read.
     *
     * @param bytesMax largest size of a part, 1 or more; the service may send smaller ones
     */
    public Flux<ServerReply.Data> getInParts(String path, int bytesMax, Freshness freshness) {
        return checkedFlux(() -> {
            ZnodePath znode = root.resolve(path);
            new ClientRequest.GetData(znode, 0, bytesMax, null, ReadStamp.NONE); // refuses what is wrong
            return DataInParts.of(session, znode, bytesMax, freshness);
        });
    }

    /**
     * The access control list, null where everybody may do everything; and the stat, whose {@code aversion} counts its
     * changes. Who may not change the list does not see the digests in it.
     */
    public Mono<ServerReply.Access> acl(String path) {
        return checked(() -> {
            ZnodePath znode = root.resolve(path);
            return session.read(Routes.ACL_GET, Freshness.local(), stamp -> new ClientRequest.GetAcl(znode, stamp));
        });
    }

    /** Replaces the access control list, whatever its version. @param acl null to let everybody do everything */
    public Mono<ServerReply.AclSet> setAcl(String path, @Nullable List<Acl> acl) {
        return setAcl(path, acl, Operation.ANY_VERSION);
    }

    /** Likewise if the list has this version ({@code aversion}); otherwise fails with {@link BadVersionException}. */
    public Mono<ServerReply.AclSet> setAcl(String path, @Nullable List<Acl> acl, int version) {
        return checked(() -> {
            Operation.SetAcl set = new Operation.SetAcl(root.resolve(path), acl, version);
            return session.write(
                    Routes.ACL_SET, only, stamp -> new ClientRequest.SetAcl(set.path(), set.acl(), version, stamp));
        });
    }

    /** How many znodes and bytes there may be at and below a path, and how many there are; empty if it has no limits. */
    public Mono<Quota> quota(String path) {
        return checked(() -> new QuotaZnodes(withoutRoot(), root.resolve(path)).read());
    }

    /**
     * Limits the znodes and bytes at and below a path, in the place of all limits it had. From then on, writes that would
     * exceed a hard limit fail with {@link ErrorCode#QUOTA_EXCEEDED}. Fails with {@link NoNodeException} if there is no
     * such znode.
     */
    public Mono<Void> setQuota(String path, QuotaLimits limits) {
        return checked(() -> new QuotaZnodes(withoutRoot(), root.resolve(path)).set(limits));
    }

    /** Removes the limits of a path; fails with {@link NoNodeException} if it has none. */
    public Mono<Void> deleteQuota(String path) {
        return checked(() -> new QuotaZnodes(withoutRoot(), root.resolve(path)).delete());
    }

    /** Who this client is to the peer that it is connected to; see {@link FluxkeeperClientBuilder#authenticate}. */
    public Mono<List<Identity>> whoAmI() {
        return session.read(Routes.WHO_AM_I, stamp -> new ClientRequest.WhoAmI())
                .map(ServerReply.WhoIs::identities);
    }

    /** The stat; empty if the znode does not exist. */
    public Mono<Stat> exists(String path) {
        return exists(path, Freshness.local());
    }

    /** Like {@link #exists(String)}, with that freshness. */
    public Mono<Stat> exists(String path, Freshness freshness) {
        return existence(path, freshness).mapNotNull(ServerReply.Existence::stat);
    }

    /** The stat, or null if the znode does not exist, and the zxid at which this was the case. */
    public Mono<ServerReply.Existence> existence(String path, Freshness freshness) {
        return checked(() -> {
            ZnodePath znode = root.resolve(path);
            return session.read(Routes.ZNODE_EXISTS, freshness, stamp -> new ClientRequest.Exists(znode, stamp));
        });
    }

    /** Replaces the data, whatever its version; fails with {@link NoNodeException}. */
    public Mono<ServerReply.DataSet> set(String path, byte @Nullable [] data) {
        return set(path, data, Operation.ANY_VERSION);
    }

    /** Replaces the data if the znode has this version; otherwise fails with {@link BadVersionException}. */
    public Mono<ServerReply.DataSet> set(String path, byte @Nullable [] data, int version) {
        return checked(() -> set(new Operation.SetData(root.resolve(path), NullableBytes.of(data), version)));
    }

    /**
     * Replaces the data, and returns with {@code previous} what was there. Fails with {@link BadRequestException}, and
     * changes nothing, if that has more than {@link Previous#BYTES_MAX} bytes.
     */
    public Mono<ServerReply.DataSet> getAndSet(String path, byte @Nullable [] data) {
        return getAndSet(path, data, Operation.ANY_VERSION);
    }

    /** Likewise, if the znode has this version; otherwise fails with {@link BadVersionException}. */
    public Mono<ServerReply.DataSet> getAndSet(String path, byte @Nullable [] data, int version) {
        return checked(() -> set(new Operation.SetData(root.resolve(path), NullableBytes.of(data), version, true)));
    }

    private Mono<ServerReply.DataSet> set(Operation.SetData set) {
        return session.write(
                Routes.ZNODE_SET,
                only,
                stamp -> new ClientRequest.SetData(
                        set.path(), NullableBytes.of(set.data()), set.version(), set.previous(), stamp));
    }

    /** Deletes a znode, whatever its version; fails with {@link NotEmptyException} if it has children. */
    public Mono<ServerReply.Deleted> delete(String path) {
        return delete(path, Operation.ANY_VERSION);
    }

    /** Deletes a znode if it has this version; otherwise fails with {@link BadVersionException}. */
    public Mono<ServerReply.Deleted> delete(String path, int version) {
        return checked(() -> delete(new Operation.Delete(root.resolve(path), version)));
    }

    /** Deletes a znode, and returns with {@code previous} what was there, as {@link #getAndSet} does. */
    public Mono<ServerReply.Deleted> getAndDelete(String path) {
        return getAndDelete(path, Operation.ANY_VERSION);
    }

    /** Likewise, if the znode has this version; otherwise fails with {@link BadVersionException}. */
    public Mono<ServerReply.Deleted> getAndDelete(String path, int version) {
        return checked(() -> delete(new Operation.Delete(root.resolve(path), version, true)));
    }

    private Mono<ServerReply.Deleted> delete(Operation.Delete delete) {
        return session.write(
                Routes.ZNODE_DELETE,
                only,
                stamp -> new ClientRequest.Delete(delete.path(), delete.version(), delete.previous(), stamp));
    }

    /**
     * Deletes a znode and everything below it, with a transaction for up to 1,000 znodes, the last ones first. Emits the
     * answer to each, and goes on until nothing is left, or until it is cancelled. Fails with {@link NoNodeException} if
     * nothing was there.
     */
    public Flux<ServerReply.SubtreeDeleted> deleteSubtree(String path) {
        return deleteSubtree(path, false).expand(done -> done.more() ? deleteRest(path) : Mono.empty());
    }

    /** Others may delete it too. */
    private Mono<ServerReply.SubtreeDeleted> deleteRest(String path) {
        return deleteSubtree(path, false).onErrorComplete(NoNodeException.class);
    }

    /**
     * Likewise, in one transaction, whose answer says whether any znodes remain.
     *
     * @param whole deletes all of them or none; fails with {@link NotEmptyException} if they are too many
     */
    public Mono<ServerReply.SubtreeDeleted> deleteSubtree(String path, boolean whole) {
        return checked(() -> {
            Operation.DeleteSubtree delete = new Operation.DeleteSubtree(root.resolve(path), whole);
            return session.write(
                    Routes.SUBTREE_DELETE, only, stamp -> new ClientRequest.DeleteSubtree(delete.path(), whole, stamp));
        });
    }

    /**
     * The names of all children, in order. Fails with {@link BadRequestException} if they do not fit one reply; see
     * {@link #childNames}.
     */
    public Mono<ServerReply.ChildNames> children(String path) {
        return children(path, Freshness.local());
    }

    /** Like {@link #children(String)}, with that freshness. */
    public Mono<ServerReply.ChildNames> children(String path, Freshness freshness) {
        return children(path, null, null, freshness);
    }

    /**
     * One page of the names of the children, in order.
     *
     * @param after the name to continue after; null to start with the first
     * @param limit the most names to return, 1 to 10,000; null for as many as fit one reply
     */
    public Mono<ServerReply.ChildNames> children(String path, @Nullable String after, @Nullable Integer limit) {
        return children(path, after, limit, Freshness.local());
    }

    /** Like {@link #children(String, String, Integer)}, with that freshness. */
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
     * The names of all children in order, however many there are, on demand, with at most two pages buffered. Fails
     * with {@link NoNodeException}. A listing of one moment may end early with {@link ListingEndedException}, which
     * says where to continue.
     */
    public Flux<String> childNames(ChildrenSpec spec) {
        return childPages(spec).materialize().concatMapIterable(FluxkeeperClient::namesOf, 1);
    }

    /** A failure is emitted after the pages before it, as it says where to continue. */
    private static List<String> namesOf(Signal<ServerReply.ChildNames> signal) {
        Throwable failure = signal.getThrowable();
        if (failure != null) {
            throw Exceptions.propagate(failure);
        }
        ServerReply.ChildNames page = signal.get();
        return page == null ? List.of() : page.names();
    }

    /**
     * Like {@link #childNames}, but page by page, each with the zxid it was read at and the znode's stat at that time.
     */
    public Flux<ServerReply.ChildNames> childPages(ChildrenSpec spec) {
        return checkedFlux(() -> ChildrenListing.pages(session, BelowRoot.spec(root, spec)));
    }

    /**
     * All children with their stats and, if wanted, their data, in order, on demand, with at most two pages buffered. Of
     * those that this client may not read, it has the name alone. Each page is of a moment of its own. Fails with
     * {@link NoNodeException}.
     */
    public Flux<ListedChild> list(ChildrenSpec spec, boolean data) {
        return checkedFlux(() -> new ChildrenWithStats(session, BelowRoot.spec(root, spec), data).all());
    }

    /** The first page of {@link #list}, for whoever goes on from its last name, or does not. */
    public Mono<ServerReply.Listed> listPage(ChildrenSpec spec, boolean data) {
        return checked(() -> new ChildrenWithStats(session, BelowRoot.spec(root, spec), data).first());
    }

    /**
     * The paths of the ephemeral znodes that this client's session owns, in order and on demand. Each page of them is of a
     * moment of its own. Fails with {@link BadRequestException} if the client has no session.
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

    /** Up to 1,000 reads of the same moment. Each has a result of its own, which may be a refusal. */
    public Mono<ServerReply.ManyRead> multiRead(List<ReadOperation> reads) {
        return multiRead(reads, Freshness.local());
    }

    /** Like {@link #multiRead(List)}, with that freshness. */
    public Mono<ServerReply.ManyRead> multiRead(List<ReadOperation> reads, Freshness freshness) {
        return checked(() -> {
            ClientRequest.MultiRead all = new ClientRequest.MultiRead(BelowRoot.reads(root, reads), ReadStamp.NONE);
            return session.read(
                    Routes.ZNODE_MULTI_READ, freshness, stamp -> new ClientRequest.MultiRead(all.reads(), stamp));
        });
    }

    /** Collects operations for one transaction. */
    public MultiBuilder multi() {
        return new MultiBuilder(this);
    }

    /** Applies all operations in one transaction, or none. If one is refused, the exception says which. */
    public Mono<ServerReply.MultiDone> multi(List<Operation> operations) {
        return checked(() -> {
            if (!session.options().session()) {
                new ClientRequest.Multi(operations, null); // refuses what is ephemeral
            }
            List<Operation> all = BelowRoot.operations(root, operations);
            if (all.isEmpty() || all.size() > ClientRequest.MULTI_OPERATIONS_MAX) {
                throw new IllegalArgumentException(
                        "a multi has 1.." + ClientRequest.MULTI_OPERATIONS_MAX + " operations, not " + all.size());
            }
            return session.write(Routes.ZNODE_MULTI, only, stamp -> new ClientRequest.Multi(all, stamp));
        });
    }

    /**
     * Starts a transaction that does one thing if all conditions are true, otherwise another:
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
                    BelowRoot.conditions(root, conditions),
                    BelowRoot.operations(root, then),
                    BelowRoot.operations(root, otherwise),
                    numbered ? ANY_STAMP : null);
            return session.write(
                    Routes.ZNODE_WHEN,
                    only,
                    stamp -> new ClientRequest.When(valid.when(), valid.then(), valid.otherwise(), stamp));
        });
    }

    /**
     * The highest zxid this client has seen, initially {@link Zxid#ZERO}. If another client reads with
     * {@link Freshness#atLeast} this zxid, it sees at least as much as this one.
     */
    public Zxid lastSeen() {
        return session.lastSeen();
    }

    /** Reads after its reply are linearizable: they see every write acknowledged, to anyone, before this call. */
    public Mono<ServerReply.Synced> sync() {
        return session.read(Routes.ZNODE_SYNC, ClientRequest.Sync::new);
    }

    /** The connected peer's view of itself and the ensemble. */
    public Mono<ServerReply.Status> status() {
        return session.read(Routes.ENSEMBLE_STATUS, stamp -> new ClientRequest.EnsembleStatus());
    }

    /** What concerns the connected peer alone. */
    public PeerOperations peer() {
        return new PeerOperations(session);
    }

    /** The ensemble's users, for operators. */
    public UserAccounts users() {
        return new UserAccounts(withoutRoot());
    }

    /** The peers that make up the ensemble. */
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
     * Changes settings of the ensemble, all or none; {@link #settings} says which values are allowed. It is retried
     * until it is answered, independently of the session's writes. {@code semanticsVersion} can only be raised, after
     * which older programs can no longer read the data.
     */
    public Mono<ServerReply.SettingsChanged> changeSettings(Map<String, Long> changes) {
        return checked(() -> {
            ClientRequest.ChangeSettings request = new ClientRequest.ChangeSettings(changes);
            return session.read(Routes.SETTINGS_CHANGE, stamp -> request);
        });
    }

    /** Like {@link #statusOfAllPeers(Duration)}, within {@code connectTimeout}. */
    public Flux<PeerStatus> statusOfAllPeers() {
        return statusOfAllPeers(session.options().connectTimeout());
    }

    /**
     * Like {@link #status()}, but for each address of this client, in order. All are asked at once, over separate
     * connections.
     *
     * @param timeout for the whole call; peers that have not answered by then are reported as such
     */
    public Flux<PeerStatus> statusOfAllPeers(Duration timeout) {
        return checkedFlux(() -> {
            ClientOptions.positive("timeout", timeout);
            return Flux.defer(() -> StatusRequest.askAll(
                    session.options(), timeout, session.loop().another()));
        });
    }

    /** Changes of one znode from now on, without data; see {@link #watch(WatchSpec)}. */
    public Flux<TreeEvent> watch(String path) {
        return checkedFlux(() -> watched(WatchSpec.znode(path)));
    }

    /**
     * Streams the changes that the spec selects. Cold: each subscription is a separate watch, which begins at the
     * spec's position or as soon as a peer has accepted it. It emits one event per change, in zxid order, without gaps
     * or duplicates, across reconnects to any peer. Only if the changes it missed are no longer kept, it emits
     * {@link TreeEvent.Reset} and the current state instead, and continues from there.
     *
     * <p>It emits on demand and buffers at most 2 events (or 10,000 paths if conflated); the service continues from the
     * position when there is demand again. Signals arrive on the client's event loop. It completes when the client is
     * closed, and fails with {@link SessionExpiredException} if the client ends with its session, or with
     * {@link SubscriberStalledException} if the subscriber has requested nothing for too long.
     */
    public Flux<TreeEvent> watch(WatchSpec spec) {
        return checkedFlux(() -> watched(spec));
    }

    private Flux<TreeEvent> watched(WatchSpec spec) {
        return new WatchFlux(new StreamSpec.Watched(BelowRoot.spec(root, spec)), session);
    }

    /**
     * Streams the state of a subtree, then its changes: {@link TreeEvent.Reset}, the znodes in the order of their
     * paths, {@link TreeEvent.Exact}, and from then on every change. Demand, reconnects and the end are as with
     * {@link #watch(WatchSpec)}. A map that is updated with every event equals the service's state at {@code Exact},
     * and again after each transaction.
     */
    public Flux<TreeEvent> observe(ObserveSpec spec) {
        return checkedFlux(() -> observed(spec));
    }

    private Flux<TreeEvent> observed(ObserveSpec spec) {
        Flux<TreeEvent> events = new WatchFlux(new StreamSpec.Observed(BelowRoot.spec(root, spec)), session);
        return spec.endsAtExact()
                ? events.concatWith(Mono.error(ClientClosedException::new)).takeUntil(TreeEvent.Exact.class::isInstance)
                : events;
    }

    /** Observes a subtree with its data; see {@link #observe(ObserveSpec)}. */
    public Flux<TreeEvent> observe(String path) {
        return checkedFlux(() -> observed(ObserveSpec.subtree(path).includingData()));
    }

    /** Keeps a copy of a subtree in memory up to date, until it or the client is closed. */
    public ZnodeCache cache(ObserveSpec spec) {
        return new ZnodeCache(observe(spec));
    }

    /**
     * The state of the connection to the ensemble, by the client's own clock ({@link SessionState}): the current state
     * at once, then every change. Completes when the client ends; a lasting one ends when it is closed. A slow
     * subscriber may miss states, but never the latest. Emitted on the client's event loop, the first one on the
     * subscribing thread.
     */
    public Flux<SessionState> sessionStates() {
        return session.states();
    }

    /**
     * The sessions of this client: {@link SessionEvent.Opened} at once if there is one, then each loss and each new
     * one. A slow subscriber is told that the session it knows is lost and then of the current one, but not of those in
     * between. Completes when the client ends; empty for a client without a session. Emitted on the client's event
     * loop, the first one on the subscribing thread, and always before any reply to a write made in that session.
     */
    public Flux<SessionEvent> sessionEvents() {
        return session.events();
    }

    /**
     * This client, for writes that must not outlive a session, such as those of a leader or under a lock. They are made
     * in that session or not at all: after its end they fail with {@link SessionExpiredException}, where a lasting
     * client would make them in the next one. {@link #leaseLeft} is that session's. Everything else is the same;
     * closing it closes this client.
     *
     * @param opened as in {@link SessionEvent.Opened}
     */
    public FluxkeeperClient inSession(SessionId opened) {
        return new FluxkeeperClient(session, opened, root);
    }

    /**
     * How long the session is certain to live if nothing more is heard from the service, counted from when the last
     * confirmed heartbeat was sent. At zero, somebody else may hold our locks.
     */
    public Duration leaseLeft() {
        return session.leaseLeft(only);
    }

    /**
     * How long the session survives without contact, as requested or as adjusted by the service. Zero for a client
     * without a session.
     */
    public Duration sessionTimeout() {
        return session.timeout();
    }

    /**
     * Ends the session, after the writes made so far, and so deletes its ephemeral znodes. Later calls fail with
     * {@link ClientClosedException}. Completes when the service has confirmed it, or after {@code requestTimeout}; the
     * session then ends by its timeout. Cancelling has no effect.
     */
    public Mono<Void> close() {
        return session.close();
    }

    /**
     * Every call with a path passes through here exactly once: wrong arguments become its failure, and the paths in its
     * answer become the client's.
     */
    private <T> Mono<T> checked(Supplier<Mono<T>> call) {
        try {
            return root.relative(call.get());
        } catch (IllegalArgumentException wrong) {
            return Mono.error(badArguments(wrong));
        }
    }

    private <T> Flux<T> checkedFlux(Supplier<Flux<T>> stream) {
        try {
            return root.relative(stream.get());
        } catch (IllegalArgumentException wrong) {
            return Flux.error(badArguments(wrong));
        }
    }

    static BadRequestException badArguments(IllegalArgumentException wrong) {
        return new BadRequestException(ErrorCode.BAD_ARGUMENTS, String.valueOf(wrong.getMessage()), wrong);
    }
}
