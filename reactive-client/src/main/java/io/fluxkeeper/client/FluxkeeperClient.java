package io.fluxkeeper.client;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.call.ReadableObservation;
import io.fluxkeeper.client.call.RecipeWrites;
import io.fluxkeeper.client.call.RootPath;
import io.fluxkeeper.client.call.RootPrefixer;
import io.fluxkeeper.client.call.Values;
import io.fluxkeeper.client.past.Deletion;
import io.fluxkeeper.client.past.PastPages;
import io.fluxkeeper.client.past.PlannedRevert;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.support.ClientAccess;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.client.watch.StreamSpec;
import io.fluxkeeper.client.watch.WatchFlux;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PastTimeline;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.revert.RevertOptions;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A client of the ensemble, with one session (or none, see {@link FluxkeeperClientBuilder#withoutSession}).
 *
 * <p>{@link #at} reads and writes znodes, {@link #multi()} and {@link #when} run transactions, {@link #watch} and
 * {@link #observe} stream changes, and {@link #admin} manages the ensemble.
 *
 * <p><b>Guarantees.</b> A write in a session is applied exactly once, even if peers fail, and a client's writes are
 * applied in subscription order. A read never returns state older than what this client has seen or written. A watch
 * neither misses nor repeats a change. If the connected peer fails, the client fails over to another peer while its
 * calls wait. When the session expires, the client opens a new one; see {@link FluxkeeperClientBuilder#lasting}.
 *
 * <p><b>Reactive behaviour.</b> Every {@code Mono} is cold: nothing is sent until you subscribe, and every subscription
 * is a new call. Nothing blocks. Signals arrive on the client's event loop, so subscribers must not block; use
 * {@code publishOn} for blocking work. Cancelling a read aborts it. Cancelling a write drops it only while it is still
 * queued; once it has a cxid (its sequence number in the session), it is applied anyway and only the response is
 * discarded. Failures are {@link FluxkeeperException}s. Thread-safe.
 */
public final class FluxkeeperClient {

    private final ClientSession session;

    /** The session that writes are restricted to; null for any session. */
    private final @Nullable SessionId boundSession;

    private final RootPath root;
    private final Codec codec;

    /** Null unless this view belongs to a recipe. */
    private final @Nullable RecipeWrites recipe;

    FluxkeeperClient(ClientSession session, RootPath root, Codec codec) {
        this(session, null, root, codec, null);
    }

    private FluxkeeperClient(
            ClientSession session,
            @Nullable SessionId boundSession,
            RootPath root,
            Codec codec,
            @Nullable RecipeWrites recipe) {
        this.session = session;
        this.boundSession = boundSession;
        this.root = root;
        this.codec = codec;
        this.recipe = recipe;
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
        return new FluxkeeperClient(session, boundSession, RootPath.NONE, codec, recipe);
    }

    /**
     * Returns a handle that reads and writes the znode at the path.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public ZnodeHandle at(String path) {
        return new ZnodeHandle(this, ZnodePath.of(path), Freshness.local());
    }

    /** Returns the tree as it was at a time on the leader's clock, to read it or to revert a subtree to it. A time after the last
     * transaction means the present.
     */
    public PastTree asOf(Instant time) {
        return asOf(PointInTime.ofEpochMillis(time.toEpochMilli()));
    }

    /** Like {@link #asOf(Instant)}, for the moment just after a transaction. */
    public PastTree asOf(Zxid zxid) {
        return asOf(PointInTime.of(zxid));
    }

    /** Like {@link #asOf(Instant)}, for a time or a zxid. */
    public PastTree asOf(PointInTime point) {
        return new PastTree(this, session, root, point);
    }

    /** Reads how far back the past of a subtree reaches. The path need not exist. */
    public Mono<PastReach> pastReach(String path) {
        return root.checked(() -> PastPages.of(session, root.resolve(path)).reach());
    }

    /** Lists the latest and the largest deletions and changes of a subtree, newest first, without folding any. The path need not exist. */
    public Mono<List<PastEvent>> timeline(String path) {
        return root.checked(
                () -> PastPages.of(session, root.resolve(path)).timeline().map(this::relative));
    }

    /**
     * Says when, where and by whom the znodes of a subtree were deleted or changed. With {@link TimelineQuery#FOLDED}, these are the
     * rows of the console and of {@code history --timeline}.
     */
    public Mono<PastTimeline> timeline(String path, TimelineQuery query) {
        return root.checked(() -> PastPages.of(session, root.resolve(path))
                .timeline(Objects.requireNonNull(query, "query"))
                .map(summary -> summary.withEvents(relative(summary.events()))));
    }

    private List<PastEvent> relative(List<PastEvent> events) {
        return events.stream()
                .map(event -> event.withPath(root.relative(Objects.requireNonNull(event.path()))))
                .toList();
    }

    /**
     * Plans to bring back the znodes that the transactions from {@code first} to {@code last} have deleted in a subtree, each as it last
     * was. Of several znodes at one path, it takes the one that existed when the deletion began. A znode that was created again and
     * differs is {@linkplain Revert#leftOut left out}, unless {@link RevertOptions#overwrite} is set. The {@link #timeline} has the zxids.
     */
    public Mono<Revert> previewUndelete(String path, Zxid first, Zxid last, RevertOptions options) {
        return Revert.preview(
                this,
                root,
                path,
                options,
                (absolute, memory) -> PlannedRevert.undelete(
                        PastPages.of(session, root.resolve(path)), new Deletion(first, last, false), absolute, memory));
    }

    /** Returns the operations that manage the ensemble. */
    public FluxkeeperAdmin admin() {
        return new FluxkeeperAdmin(this, session, root);
    }

    /** Returns protocol-level access, for tools. */
    public RawClient raw() {
        return new RawClient(this, session, boundSession, root, recipe);
    }

    /** The codec for typed values; see {@link FluxkeeperClientBuilder#codec}. */
    public Codec codec() {
        return codec;
    }

    /** Returns a view of this client with another codec. Closing the view closes this client. */
    public FluxkeeperClient withCodec(Codec other) {
        return new FluxkeeperClient(session, boundSession, root, other, recipe);
    }

    /**
     * Converts a value to znode data, as every write does: text becomes UTF-8, a byte array stays as it is, and any
     * other object goes through the {@link #codec}. A {@link Znode} or another result with data, a {@code ByteBuffer}
     * and an {@code Optional} stand for their content.
     *
     * @throws IllegalArgumentException if the codec rejects the value, or if it is not a value at all, such as a
     *     publisher, a lambda or an ACL
     */
    public byte[] encode(Object value) {
        byte[] data = Values.encode(codec, value);
        return data == null ? new byte[0] : data;
    }

    /**
     * Converts the data of a znode, event or group member to a value: the reverse of {@link #encode}.
     *
     * @throws IllegalArgumentException if the data is missing or does not match the type
     */
    public <T> T decode(WithData source, Class<T> type) {
        return Values.decode(new TypedCodec<T>(codec, type), source);
    }

    /** Like {@link #decode(WithData, Class)}, for types such as {@code List<String>}. */
    public <T> T decode(WithData source, TypeReference<T> type) {
        return Values.decode(new TypedCodec<T>(codec, type.getType()), source);
    }

    /** Returns this client's identities at the connected peer; see {@link FluxkeeperClientBuilder#authenticate}. */
    public Mono<List<Identity>> whoAmI() {
        return session.read(Routes.WHO_AM_I, stamp -> new ClientRequest.WhoAmI())
                .map(ServerReply.WhoIs::identities);
    }

    /**
     * Streams the sorted paths of the ephemeral znodes owned by this client's session. Each page is read at a different
     * point in time. Fails with {@link BadRequestException} if the client has no session.
     */
    public Flux<ZnodePath> ephemerals() {
        return root.checkedFlux(() -> {
            if (!session.options().session()) {
                throw new IllegalArgumentException(
                        "cannot list this client's ephemeral znodes, because the client has no session");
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

    /** Collects operations for one transaction. */
    public MultiBuilder multi() {
        return new MultiBuilder(this);
    }

    /**
     * Starts a conditional transaction, which applies one list of operations if all conditions hold and another list
     * otherwise:
     *
     * <pre>{@code
     * client.when(Condition.absent("/leader"), Condition.version("/config", 3))
     *         .then(multi -> multi.create("/leader", me, CreateMode.EPHEMERAL))
     *         .otherwise(multi -> multi.set("/missed", me, -1))
     *         .run()
     * }</pre>
     */
    public WhenBuilder when(Condition... conditions) {
        return new WhenBuilder(this, List.of(conditions));
    }

    /**
     * The highest zxid this client has seen, initially {@link Zxid#ZERO}. Another client can pass this zxid to
     * {@link Freshness#atLeast} to see everything that this client has seen.
     */
    public Zxid lastSeen() {
        return session.lastSeen();
    }

    /**
     * Streams the changes selected by the spec. Cold: each subscription is a separate watch, which starts at the spec's
     * position or, without one, when a peer accepts the watch. The watch emits one event per change, in zxid order,
     * without gaps or duplicates, across reconnects to any peer. If missed changes are no longer retained, the watch
     * emits {@link TreeEvent.Reset} and the current state instead, and continues from there.
     *
     * <p>The watch honours back-pressure and buffers at most 2 events (or 10,000 paths if conflated); the service
     * resumes from the last position when there is demand again. Signals arrive on the client's event loop. The stream
     * completes when the client is closed. It fails with {@link SessionExpiredException} if a {@linkplain
     * FluxkeeperClientBuilder#singleSession single session} expires, and with {@link SubscriberStalledException} if the subscriber requests nothing for too long.
     */
    public Flux<TreeEvent> watch(WatchSpec spec) {
        return watch(spec, () -> {});
    }

    /**
     * Like {@link #watch(WatchSpec)}, but also calls {@code onStart} once the watch is active. Every change made after
     * that call is reported.
     *
     * @param onStart runs once per subscription, on the client's event loop, before the first event
     */
    public Flux<TreeEvent> watch(WatchSpec spec, Runnable onStart) {
        return root.checkedFlux(
                () -> new WatchFlux(new StreamSpec.Watched(RootPrefixer.spec(root, spec), onStart), session));
    }

    /**
     * Streams the current state of a subtree and then its changes. The stream emits {@link TreeEvent.Reset}, the znodes
     * in path order, {@link TreeEvent.Exact}, and then every later change. Back-pressure, reconnects and termination
     * work as in {@link #watch(WatchSpec)}. If you apply every event to a local map, the map matches the service's
     * state when {@code Exact} arrives, and again after the last event of each later transaction.
     */
    public Flux<TreeEvent> observe(ObserveSpec spec) {
        return root.checkedFlux(() -> observed(spec));
    }

    private Flux<TreeEvent> observed(ObserveSpec spec) {
        Flux<TreeEvent> events = new WatchFlux(new StreamSpec.Observed(RootPrefixer.spec(root, spec)), session);
        return spec.endsAtExact()
                ? events.concatWith(Mono.error(ClientClosedException::new)).takeUntil(TreeEvent.Exact.class::isInstance)
                : events;
    }

    /** Maintains an in-memory copy of a subtree until the cache or the client is closed. */
    public ZnodeCache cache(ObserveSpec spec) {
        // A snapshot is a single call, which waits and fails like any other.
        return spec.endsAtExact()
                ? new ZnodeCache(spec, new ClientAccess(), observe(spec))
                : new ZnodeCache(
                        spec, session.access(), ReadableObservation.confirmed(spec, this::observe, raw()::exists));
    }

    /**
     * Streams the connection state as measured by the client's clock ({@link SessionState}): the current state
     * immediately, then every change. Completes when the client is closed or, with {@link
     * FluxkeeperClientBuilder#singleSession}, when its session expires. A slow subscriber may miss states, but never
     * the latest. The first state is emitted on the subscribing thread, later ones on the client's event loop.
     */
    public Flux<SessionState> sessionStates() {
        return session.states();
    }

    /** Says why the client is disconnected although peers answer, for example because its token was revoked. Empty while it is connected, and during an outage. */
    public Optional<String> connectionRefusal() {
        return Optional.ofNullable(session.refusal());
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
     * that session has ended, the view's writes fail with {@link SessionExpiredException}. Without the view, the
     * client would send them in its next session. The view's
     * {@link #leaseLeft} also refers to the bound session. Closing the view closes this client.
     *
     * @param opened the session id from {@link SessionEvent.Opened}
     */
    public FluxkeeperClient inSession(SessionId opened) {
        return new FluxkeeperClient(session, opened, root, codec, recipe);
    }

    /**
     * Returns the remaining lease: how long the session is guaranteed to stay alive without further contact with the
     * service. The lease is counted from the send time of the last acknowledged heartbeat. Once it reaches zero,
     * another client may hold this session's locks.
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
     * Closes the client when the result is subscribed to. Blocking programs can use {@link FluxkeeperConnection}
     * instead.
     *
     * <p>The client stops claiming jobs, gives the running ones their grace period, cancels the remaining work of recipes, and
     * waits until that work has stopped or the lease has run out.
     * After all earlier writes, it closes the session, which deletes the session's ephemeral znodes. Later calls fail
     * with {@link ClientClosedException}.
     *
     * <p>The result completes when the service confirms the close. Without confirmation, it completes after
     * {@code requestTimeout}, and the session is left to expire. If no peer is reachable, the wait is limited to
     * {@code connectTimeout}, or to the session timeout if writes are pending. Cancelling has no effect.
     */
    public Mono<Void> close() {
        return session.close();
    }

    /**
     * Completes when shutdown begins: when {@link #close} is subscribed to, or the client's Spring application begins to stop. Also
     * completes if the client terminates for another reason. Use it to end streams that a graceful shutdown would wait for:
     *
     * <pre>{@code client.watch(spec).takeUntilOther(client.closing())}</pre>
     */
    public Mono<Void> closing() {
        return session.shutdown().begun();
    }

    ClientSession session() {
        return session;
    }

    RootPath rootPath() {
        return root;
    }

    FluxkeeperClient readingFrom(ClientSession other) {
        return new FluxkeeperClient(other, boundSession, root, codec, null);
    }

    /** See {@link ClientInternals#forRecipe}. */
    FluxkeeperClient forRecipe(ZnodePath path) {
        ZnodePath absolute = root.resolve(path);
        return recipe != null && recipe.contains(absolute)
                ? this
                : new FluxkeeperClient(session, boundSession, root, codec, new RecipeWrites(absolute));
    }
}
