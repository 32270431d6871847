package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.support.Arguments;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.WriteBarrier;
import io.fluxkeeper.client.support.Closing;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.Handover;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * This client's membership in a group. It is an ephemeral znode that is recreated in each new session, and whenever the
 * znode or its group is deleted, until {@link #leave} is called.
 */
public final class Membership implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    private final FluxkeeperClient client;
    private final ZnodePath path;
    private final Disposable.Swap keeping = Disposables.swap();
    private final AtomicBoolean leaving = new AtomicBoolean();
    private final Sinks.One<Membership> joined = Sinks.one();
    private final Sinks.Empty<Void> left = Sinks.empty();
    private final Sinks.Empty<Void> over = Sinks.empty();

    private volatile byte @Nullable [] data;

    /** The last data that the service accepted; initially null. Restored if the service rejects newer data. */
    private volatile @Nullable AcceptedData lastAccepted;

    /** The latest session; null before the first. */
    private volatile @Nullable SessionId session;

    /** The client, bound to the session that owns the znode; null while this member has no znode. */
    private volatile @Nullable FluxkeeperClient owningSession;

    private record AcceptedData(byte @Nullable [] data) {}

    private Membership(FluxkeeperClient client, ZnodePath path, byte @Nullable [] data) {
        this.path = path;
        this.client = ClientInternals.forRecipe(client, parent());
        this.data = data;
    }

    static Mono<Membership> join(FluxkeeperClient client, ZnodePath path, byte @Nullable [] data) {
        return Mono.defer(() -> {
            Membership membership = new Membership(client, path, data);
            membership.start();
            return FatalErrors.guard(Handover.freeOnCancel(
                    membership.joined.asMono(), () -> OwnZnodes.inBackground(membership.leave())));
        });
    }

    /** The member's name, which is unique within the group. */
    public String name() {
        return path.name();
    }

    /**
     * Replaces the member's data. The new data is also used when the member rejoins in a later session. Completes when
     * the data is visible, or immediately while the member has no znode. If the service rejects the data, the member
     * keeps its previous data.
     *
     * @param changed must not be modified afterwards
     */
    public Mono<Void> update(byte @Nullable [] changed) {
        return Mono.defer(() -> {
            data = changed;
            // Read owningSession only after setting data. If owningSession is null, the znode does not exist yet, and
            // create() will send the new data.
            FluxkeeperClient where = owningSession;
            return where == null || leaving.get() ? Mono.empty() : publish(where, changed);
        });
    }

    /** Like {@link #update(byte[])}, with text or a typed value. */
    public Mono<Void> update(Object value) {
        return Mono.from(Arguments.checked(() -> update(client.encode(value))));
    }

    /**
     * Completes when the member leaves the group. Fails if the client terminates, as a non-lasting client does on
     * session expiry.
     */
    public Mono<Void> over() {
        return over.asMono();
    }

    /**
     * Leaves the group, and completes when the member is no longer visible. Idempotent; cancelling the returned
     * {@code Mono} does not abort the removal. Fails if the client may not delete the member, which then stays until
     * the session ends.
     */
    public Mono<Void> leave() {
        return Mono.defer(() -> {
            if (leaving.compareAndSet(false, true)) {
                keeping.dispose();
                over.tryEmitEmpty();
                delete().subscribe(null, left::tryEmitError, left::tryEmitEmpty);
            }
            return FatalErrors.guard(left.asMono());
        });
    }

    /**
     * Leaves the group, and waits up to the session timeout until the member is removed. Does not wait on an event
     * loop.
     */
    @Override
    public void close() {
        Closing.run(leave().timeout(client.sessionTimeout(), Mono.empty()));
    }

    private void start() {
        keeping.update(client.sessionEvents()
                .ofType(SessionEvent.Opened.class)
                .switchMap(opened -> {
                    session = opened.session();
                    return maintain(client.inSession(opened.session()), opened.session());
                })
                .mergeWith(ClientInternals.recipeHost(client).termination())
                .subscribe(null, this::failed));
    }

    private void failed(Throwable why) {
        owningSession = null;
        if (joined.tryEmitError(why).isFailure() && !OwnZnodes.isSessionOver(why)) {
            LOG.warn("group member {} cannot be registered again: {}", path, why.getMessage());
        }
        over.tryEmitError(why);
    }

    /** Keeps the znode in existence for as long as the session lives. */
    private Mono<Void> maintain(FluxkeeperClient sessionClient, SessionId id) {
        return Directories.ensure(sessionClient, parent())
                .then(Mono.defer(() -> create(sessionClient, id)))
                .doOnNext(created -> joined.tryEmitValue(this))
                .flatMap(created -> awaitDeletion(sessionClient, created))
                .doOnSuccess(deleted -> owningSession = null)
                .repeat()
                .then()
                .retryWhen(Retries.of("registering the group member " + path))
                .onErrorComplete(SessionExpiredException.class);
    }

    private ZnodePath parent() {
        ZnodePath parent = path.parent();
        return parent == null ? ZnodePath.ROOT : parent;
    }

    /**
     * Creates the znode and emits a zxid at which it exists. Data that was set while the member had no znode is first
     * checked here, and must not keep the member out of the group.
     */
    @SuppressWarnings("ReferenceEquality")
    private Mono<Zxid> create(FluxkeeperClient sessionClient, SessionId id) {
        return createWith(sessionClient, data)
                .onErrorResume(Membership::isRejection, rejection -> {
                    AcceptedData before = lastAccepted;
                    return before == null || before.data() == data
                            ? Mono.error(rejection)
                            : createWith(sessionClient, before.data());
                })
                .onErrorResume(NodeExistsException.class, existing -> adoptOrWait(sessionClient, id));
    }

    private Mono<Zxid> createWith(FluxkeeperClient sessionClient, byte @Nullable [] initial) {
        return sessionClient
                .raw()
                .create(path.value(), initial, CreateMode.EPHEMERAL)
                .flatMap(created -> adopt(sessionClient, initial).thenReturn(created.zxid()));
    }

    /** Makes the session's znode this member's, and brings its data up to date. */
    private Mono<Void> adopt(FluxkeeperClient sessionClient, byte @Nullable [] stored) {
        boolean rejoins = lastAccepted != null; // otherwise the caller of join learns of a rejection
        lastAccepted = new AcceptedData(stored);
        owningSession = sessionClient;
        return Arrays.equals(stored, data)
                ? Mono.empty()
                : publish(sessionClient, data).onErrorComplete(failure -> rejoins && isRejection(failure));
    }

    private static boolean isRejection(Throwable failure) {
        return failure instanceof BadRequestException
                || failure instanceof RefusedException
                        && !(failure instanceof NoNodeException || failure instanceof NodeExistsException);
    }

    /** Restores the last data that the service accepted, unless a later update has replaced the rejected data. */
    @SuppressWarnings("ReferenceEquality")
    private void revertData(byte @Nullable [] rejected, Throwable rejection) {
        AcceptedData before = lastAccepted;
        if (before != null && rejected == data) {
            LOG.warn(
                    "group member {} keeps its previous data because the update was rejected: {}",
                    path,
                    rejection.getMessage());
            data = before.data();
        }
    }

    /**
     * Handles a member znode that already exists. If another session owns the znode, waits for its deletion. This session
     * owns it if the response to an earlier create was lost, or if the application has joined twice.
     */
    private Mono<Zxid> adoptOrWait(FluxkeeperClient sessionClient, SessionId id) {
        return sessionClient
                .raw()
                .get(path.value(), Freshness.local())
                .onErrorComplete(NoNodeException.class)
                .flatMap(existing -> {
                    SessionId owner = existing.stat().ephemeralOwner();
                    if (owner.equals(id)) {
                        return adopt(sessionClient, existing.data()).thenReturn(existing.zxid());
                    }
                    if (owner.equals(SessionId.NONE)) {
                        return Mono.error(new BadRequestException(
                                ErrorCode.BAD_ARGUMENTS,
                                "the member name " + path
                                        + " is taken by a persistent znode; delete it or use another name",
                                null));
                    }
                    LOG.warn("group member {} is waiting for its name, which session {} still uses", path, owner);
                    return awaitDeletion(sessionClient, existing.zxid()).then(Mono.empty());
                })
                .switchIfEmpty(Mono.defer(() -> create(sessionClient, id)));
    }

    /** Completes when the member's znode is deleted, or when the watch may have missed its deletion. */
    private Mono<Void> awaitDeletion(FluxkeeperClient sessionClient, Zxid after) {
        return sessionClient
                .watch(WatchSpec.znode(path.value()).only(EventType.DELETED).after(after))
                .filter(event -> event instanceof TreeEvent.Changed || event instanceof TreeEvent.Exact)
                .next()
                .then();
    }

    private Mono<Void> publish(FluxkeeperClient sessionClient, byte @Nullable [] newData) {
        return sessionClient
                .raw()
                .set(path.value(), newData)
                .doOnNext(set -> lastAccepted = new AcceptedData(newData))
                .doOnError(Membership::isRejection, rejection -> revertData(newData, rejection))
                .then()
                .onErrorComplete(gone -> gone instanceof NoNodeException || gone instanceof SessionExpiredException);
    }

    /** Deletes the znode if this session owns it, after any create that is still in flight. */
    private Mono<Void> delete() {
        SessionId last = session;
        if (last == null) {
            return Mono.empty();
        }
        FluxkeeperClient sessionClient = client.inSession(last);
        return WriteBarrier.of(sessionClient, "removing the member " + path)
                .then(sessionClient.raw().exists(path.value()))
                .filter(stat -> stat.ephemeralOwner().equals(last))
                .flatMap(ours -> sessionClient.raw().delete(path.value()))
                .then()
                .onErrorComplete(NoNodeException.class)
                .retryWhen(Retries.of("removing the member " + path))

                // The znode ends with its session.
                .onErrorComplete(OwnZnodes::isSessionOver);
    }
}
