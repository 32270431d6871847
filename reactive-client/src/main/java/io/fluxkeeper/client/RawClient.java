package io.fluxkeeper.client;

import io.fluxkeeper.client.call.ChildStatsListing;
import io.fluxkeeper.client.call.ChildrenListing;
import io.fluxkeeper.client.call.ChunkedRead;
import io.fluxkeeper.client.call.HistoryReader;
import io.fluxkeeper.client.call.RecipeWrites;
import io.fluxkeeper.client.call.RootPath;
import io.fluxkeeper.client.call.RootPrefixer;
import io.fluxkeeper.client.past.PastPages;
import io.fluxkeeper.client.past.UndoForecast;
import io.fluxkeeper.client.session.ClientSession;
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
import io.fluxkeeper.core.protocol.SubtreeMove;
import io.fluxkeeper.core.protocol.UndoLimits;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;

/**
 * Protocol-level access, for tools that need a request's whole reply, such as the zxid of a read or a single page of a
 * listing. Applications use {@link FluxkeeperClient#at}. The guarantees are those of {@link FluxkeeperClient}.
 */
public final class RawClient {

    private final FluxkeeperClient client;
    private final ClientSession session;
    private final @Nullable SessionId boundSession;
    private final RootPath root;
    private final @Nullable RecipeWrites recipe;

    RawClient(
            FluxkeeperClient client,
            ClientSession session,
            @Nullable SessionId boundSession,
            RootPath root,
            @Nullable RecipeWrites recipe) {
        this.client = client;
        this.session = session;
        this.boundSession = boundSession;
        this.root = root;
        this.recipe = recipe;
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
     * Creates a znode. Fails with {@link NodeExistsException} if it already exists, or with {@link NoNodeException} if
     * the parent is missing.
     *
     * @param path in a sequential mode, the prefix before the sequence number, which may end with {@code /}; the
     *     response has the full path
     * @param data null is distinct from empty; must not be modified before the response arrives
     */
    public Mono<ServerReply.Created> create(String path, byte @Nullable [] data, CreateMode mode) {
        return create(CreateSpec.of(path).data(data).mode(mode));
    }

    /** Creates the znode described by the spec. Fails like {@link #create(String, byte[], CreateMode)}. */
    public Mono<ServerReply.Created> create(CreateSpec spec) {
        return root.checked(() -> {
            if (!root.isNone() && "/".equals(spec.path()) && !spec.mode().isSequential()) {
                FluxkeeperClient whole = client.withoutRoot();
                return session.inOrder(
                        root.top(),
                        MissingZnodes.withParents(whole, root.top(), whole.raw().create(spec.at(root.top()))));
            }
            Operation.Create create = RootPrefixer.create(root, spec.operation());
            if (create.mode().isEphemeral() && !session.options().session()) {
                throw new IllegalArgumentException(
                        "an ephemeral znode needs a session, but this client was built withoutSession()");
            }
            return sendCreate((Operation.Create) inheriting(List.of(create)).getFirst());
        });
    }

    private Mono<ServerReply.Created> sendCreate(Operation.Create create) {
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
        return root.checked(() -> {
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
        return root.checkedFlux(() -> {
            ZnodePath znode = root.resolve(path);
            new ClientRequest.GetData(znode, 0, bytesMax, null, ReadStamp.NONE); // validates the arguments
            return ChunkedRead.of(session, znode, bytesMax, freshness);
        });
    }

    Mono<ZnodeHistory> history(ZnodePath path, @Nullable Zxid at, int limit, Freshness freshness) {
        return root.checked(() -> new HistoryReader(session, root.resolve(path)).list(at, limit, freshness));
    }

    /** Emits why a delete of this subtree may be permanent; empty if it can be undone. Fails if its past cannot be read at all. */
    public Mono<String> undoObstacle(String path) {
        return root.checked(() -> UndoForecast.obstacle(PastPages.of(session, root.resolve(path))));
    }

    /** Reads the limits of the undo log, and what it holds. Fails if the ensemble keeps no past. */
    public Mono<UndoLimits> undoLimits() {
        return root.checked(() -> UndoForecast.limits(PastPages.of(session, root.resolve("/"))));
    }

    /**
     * Like {@link ZnodeHandle#getAt}, but fails with {@link NoNodeException} if the znode had been deleted by the given
     * zxid. The reply has the zxid of the revision.
     */
    public Mono<ServerReply.Data> getAt(String path, Zxid at) {
        return root.checked(() -> new HistoryReader(session, root.resolve(path)).valueAt(at));
    }

    /**
     * Reads the ACL (null if access is unrestricted) and the stat, whose {@code aversion} is the ACL's version. Digests
     * are hidden from clients that may not change the ACL. The reply also says whether the znode is a container or has a TTL.
     */
    public Mono<ServerReply.Access> acl(String path) {
        return root.checked(() -> {
            ZnodePath znode = root.resolve(path);
            return session.read(Routes.ACL_GET, Freshness.local(), stamp -> new ClientRequest.GetAcl(znode, stamp));
        });
    }

    /**
     * Fails with {@code INVALID_ACL} if an ACL for this path names a user who does not exist, or has a digest that looks mistyped. Emits the
     * ACL as it would be stored, and changes nothing.
     */
    public Mono<List<Acl>> checkAcl(String path, List<Acl> acl) {
        return root.checked(() -> {
            ClientRequest.CheckAcl check = new ClientRequest.CheckAcl(root.resolve(path), acl, ReadStamp.NONE);
            return session.read(
                            Routes.ACL_CHECK,
                            Freshness.linearizable(),
                            stamp -> new ClientRequest.CheckAcl(check.path(), check.acl(), stamp))
                    .map(ServerReply.AclChecked::acl);
        });
    }

    /** Replaces the ACL if it has this version ({@code aversion}); otherwise fails with {@link BadVersionException}. */
    public Mono<ServerReply.AclSet> setAcl(String path, @Nullable List<Acl> acl, int version) {
        return root.checked(() -> {
            Operation.SetAcl set = new Operation.SetAcl(root.resolve(path), acl, version);
            return session.write(
                    Routes.ACL_SET,
                    boundSession,
                    stamp -> new ClientRequest.SetAcl(set.path(), set.acl(), version, stamp));
        });
    }

    /** Reads a znode's stat; empty if the znode does not exist. */
    public Mono<Stat> exists(String path) {
        return existence(path, Freshness.local()).mapNotNull(ServerReply.Existence::stat);
    }

    /** Reads a znode's stat (null if it does not exist), together with the zxid at which it was read. */
    public Mono<ServerReply.Existence> existence(String path, Freshness freshness) {
        return root.checked(() -> {
            ZnodePath znode = root.resolve(path);
            return session.read(Routes.ZNODE_EXISTS, freshness, stamp -> new ClientRequest.Exists(znode, stamp));
        });
    }

    /** Replaces the data regardless of its version. Fails with {@link NoNodeException} if the znode does not exist. */
    public Mono<ServerReply.DataSet> set(String path, byte @Nullable [] data) {
        return set(path, data, Operation.ANY_VERSION, false);
    }

    /**
     * Replaces the data if the znode has this version; otherwise fails with {@link BadVersionException}.
     *
     * @param previous whether to return the old value. If that exceeds {@link Previous#BYTES_MAX} bytes, the write fails with
     *     {@link BadRequestException} and changes nothing
     */
    public Mono<ServerReply.DataSet> set(String path, byte @Nullable [] data, int version, boolean previous) {
        return root.checked(() -> {
            Operation.SetData set =
                    new Operation.SetData(root.resolve(path), NullableBytes.of(data), version, previous);
            return session.write(
                    Routes.ZNODE_SET,
                    boundSession,
                    stamp -> new ClientRequest.SetData(set.path(), NullableBytes.of(data), version, previous, stamp));
        });
    }

    Mono<Stat> put(ZnodePath path, byte @Nullable [] data) {
        return root.checked(() -> new Upsert(client.withoutRoot(), root.resolve(path), data).run(recipe != null));
    }

    Mono<Integer> move(ZnodePath from, String to) {
        return root.checked(() -> {
            new SubtreeMove(root.resolve(from), root.resolve(to)); // validates the arguments
            return new Move(client.withoutRoot().raw(), root.resolve(from), root.resolve(to)).run();
        });
    }

    /** Deletes a znode regardless of its version. Fails with {@link NotEmptyException} if it has children. */
    public Mono<ServerReply.Deleted> delete(String path) {
        return delete(path, Operation.ANY_VERSION, false);
    }

    /**
     * Deletes a znode if it has this version; otherwise fails with {@link BadVersionException}.
     *
     * @param previous as in {@link #set(String, byte[], int, boolean)}
     */
    public Mono<ServerReply.Deleted> delete(String path, int version, boolean previous) {
        return root.checked(() -> {
            Operation.Delete delete = new Operation.Delete(root.resolve(path), version, previous);
            return session.write(
                    Routes.ZNODE_DELETE,
                    boundSession,
                    stamp -> new ClientRequest.Delete(delete.path(), version, previous, stamp));
        });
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
        return root.checked(() -> {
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
        return children(path, null, null, Freshness.local());
    }

    /**
     * Reads one page of sorted child names.
     *
     * @param after the name to continue after; null to start with the first
     * @param limit the maximum number of names, 1 to 10,000; null for as many as fit in one response
     */
    public Mono<ServerReply.ChildNames> children(
            String path, @Nullable String after, @Nullable Integer limit, Freshness freshness) {
        return root.checked(() -> {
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
        return childPages(spec).materialize().concatMapIterable(RawClient::namesOf, 1);
    }

    /**
     * Returns the names in a page, or throws if the signal is an error. Handling errors as ordinary items keeps them
     * from overtaking buffered names. Otherwise a caller that resumes after a {@link ListingEndedException} would miss
     * the buffered names.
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
        return root.checkedFlux(() -> ChildrenListing.pages(session, RootPrefixer.spec(root, spec)));
    }

    /**
     * Streams all children in name order with their stats and optionally their data, with back-pressure and at most two
     * pages buffered. A child that this client may not read has only its name. Each page is read at a different point
     * in time. Fails with {@link NoNodeException} if the znode does not exist.
     */
    public Flux<ListedChild> list(ChildrenSpec spec, boolean data) {
        return root.checkedFlux(() -> new ChildStatsListing(session, RootPrefixer.spec(root, spec), data).all());
    }

    /** Reads the first page of {@link #list}, for callers that do their own paging. */
    public Mono<ServerReply.Listed> listPage(ChildrenSpec spec, boolean data) {
        return root.checked(() -> new ChildStatsListing(session, RootPrefixer.spec(root, spec), data).first());
    }

    /** Runs up to 1,000 reads against the same state. Each read succeeds or fails individually. */
    public Mono<ServerReply.ManyRead> multiRead(List<ReadOperation> reads) {
        return multiRead(reads, Freshness.local());
    }

    /** Like {@link #multiRead(List)}, with the given freshness. */
    public Mono<ServerReply.ManyRead> multiRead(List<ReadOperation> reads, Freshness freshness) {
        return root.checked(() -> {
            ClientRequest.MultiRead all = new ClientRequest.MultiRead(RootPrefixer.reads(root, reads), ReadStamp.NONE);
            return session.read(
                    Routes.ZNODE_MULTI_READ, freshness, stamp -> new ClientRequest.MultiRead(all.reads(), stamp));
        });
    }

    /**
     * Applies the operations atomically. If one is rejected, none is applied and the exception says which one failed.
     */
    public Mono<ServerReply.MultiDone> multi(List<Operation> operations) {
        return root.checked(() -> {
            if (!session.options().session()) {
                // The constructor only validates here: it rejects ephemeral creates, which require a session.
                new ClientRequest.Multi(operations, null);
            }
            List<Operation> all = inheriting(absolute(operations));
            if (all.isEmpty() || all.size() > ClientRequest.MULTI_OPERATIONS_MAX) {
                throw new IllegalArgumentException("a multi transaction must have 1.."
                        + ClientRequest.MULTI_OPERATIONS_MAX + " operations, not " + all.size());
            }
            new ClientRequest.Multi(all, ClientSession.ANY_STAMP); // validates before the write gets its cxid
            return session.write(Routes.ZNODE_MULTI, boundSession, stamp -> new ClientRequest.Multi(all, stamp));
        });
    }

    List<Operation> absolute(List<Operation> operations) {
        return RootPrefixer.operations(root, operations);
    }

    private List<Operation> inheriting(List<Operation> operations) {
        return recipe == null ? operations : recipe.inheriting(operations);
    }

    /** Applies {@code then} if all conditions hold, and {@code otherwise} if not. */
    public Mono<ServerReply.Chosen> when(List<Condition> conditions, List<Operation> then, List<Operation> otherwise) {
        return root.checked(() -> {
            boolean numbered = session.options().session();
            ClientRequest.When valid = new ClientRequest.When(
                    RootPrefixer.conditions(root, conditions),
                    inheriting(absolute(then)),
                    inheriting(absolute(otherwise)),
                    numbered ? ClientSession.ANY_STAMP : null);
            return session.write(
                    Routes.ZNODE_WHEN,
                    boundSession,
                    stamp -> new ClientRequest.When(valid.when(), valid.then(), valid.otherwise(), stamp));
        });
    }

    /**
     * Brings the connected peer up to date. Reads issued after the response see every write that was acknowledged to
     * any client before this call.
     */
    public Mono<ServerReply.Synced> sync() {
        return session.read(Routes.ZNODE_SYNC, ClientRequest.Sync::new);
    }
}
