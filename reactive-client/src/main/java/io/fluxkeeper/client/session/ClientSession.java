package io.fluxkeeper.client.session;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.ClientOptions;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.Addresses;
import io.fluxkeeper.client.connection.Backoff;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Connector;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.NameLookup;
import io.fluxkeeper.client.connection.SimulatedHost;
import io.fluxkeeper.client.connection.StreamErrors;
import io.fluxkeeper.client.support.ClientAccess;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.RecipeChannel;
import io.fluxkeeper.client.support.Shutdown;
import io.fluxkeeper.client.watch.WatchRegistry;
import io.fluxkeeper.client.watch.WatchSubscription;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.link.tls.Secret;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/**
 * A client's session with the ensemble, from the first connection until it is closed or expires. A lasting client
 * opens a new session after session expiry: in-flight writes fail, while queued calls and all watches
 * carry over. All state is confined to the client's event loop. {@link #read}, {@link #write}, {@link #states},
 * {@link #close} and the other methods marked thread-safe may be called on any thread; calls reach the loop through the
 * {@link CallQueue}.
 */
public final class ClientSession implements CallHost, SessionAttacher.Listener, RecipeChannel.Host {
    private static final Logger LOG = LoggerFactory.getLogger(ClientSession.class);

    /**
     * A placeholder session id and cxid for writes that are built only to be validated or described. A write gets its
     * real {@link WriteStamp} when it is sent.
     */
    public static final WriteStamp ANY_STAMP = new WriteStamp(new SessionId(1), 1, 0);

    /** How long after its timeout a silent session is expected to have expired. */
    private static final Duration EXPIRY_MARGIN = Duration.ofSeconds(3);

    private final ClientOptions options;
    private final ClientLoop loop;
    private final Random random;
    private final Connector connector;
    private final SessionAttacher attacher;
    private final Addresses addresses;
    private final EnsemblePin pin;
    private final EnsembleGuard guard;
    private final PreferredPeerReturn preferredPeerReturn;
    private final PeerDistances distances;
    private final PeerDiscovery peerDiscovery;
    private final Heartbeats heartbeats;
    private final PeerLagProbe lagProbe;
    private final InitialSync initialSync;
    private final WritePipeline writes;
    private final PendingReads reads;
    private final WatchRegistry watches;
    private final CallQueue inbox;
    private final Set<RecipeSubscription> recipeStreams = new LinkedHashSet<>();
    private final Deadlines deadlines;
    private final PendingCalls pendingWrites;
    private final PendingCalls pendingReads;

    /** The number of activities that would fail if the client moved to another peer, such as point-in-time listings. */
    private final AtomicInteger peerPins = new AtomicInteger();

    private final Map<Class<?>, Object> attachments = new ConcurrentHashMap<>();
    private final SessionStates states;
    private final StaleReads staleReads;
    private final SessionCloser closer;

    /** Whether this object is not a client of its own, but the read-only connection of {@link StaleReads}. */
    private final boolean readOnly;

    private final SessionEvents events = new SessionEvents();
    private final ClientAccess access = new ClientAccess();

    /** Completes when the client terminates, before its pending calls fail. */
    private final Sinks.Empty<Void> ending = Sinks.empty();

    /** Completes after the pending calls have failed. */
    private final Sinks.Empty<Void> closed = Sinks.empty();

    private final Shutdown shutdown =
            new Shutdown(this::effectiveTimeout, this::closeSession, this::abandonSession, closed.asMono());
    private final Disposable.Swap watchdog = Disposables.swap();

    private @Nullable Link link;
    private @Nullable SessionId session;
    private byte @Nullable [] password;

    /** The highest zxid received from the service. Written on the loop, read by {@link #lastSeen} on any thread. */
    private volatile @Nullable Zxid atLeast;

    /**
     * The highest zxid seen on the current connection. After the service is restored from a backup, {@code atLeast} may
     * hold a zxid that no longer exists. When {@code atLeast} is then lowered, this field is its lower bound.
     */
    private Zxid seenOnConnection = Zxid.ZERO;

    /** The {@link ClientCall#order} of the latest call. */
    private long lastOrder;

    /** The certificates of the latest peer; empty without TLS. Written on the loop, read on any thread. */
    private volatile List<X509Certificate> serverChain = List.of();

    private @Nullable Opening opening;
    private boolean closing;
    private volatile boolean terminated;

    /** The fatal error that makes the client unusable, or null. */
    private @Nullable ClientClosedException broken;

    private ClientSession(ClientOptions options, ClientLoop loop, Random random, EnsemblePin pin, boolean readOnly) {
        this.pin = pin;
        this.readOnly = readOnly;
        this.staleReads = new StaleReads(this, this::connectReadOnly);
        this.options = options;
        this.loop = loop;
        this.random = random;
        this.connector = new Connector(
                loop, options.connectTimeout(), options.keepAlive(), options.keepAliveTimeout(), options.tls());
        this.writes = new WritePipeline(this);
        this.reads = new PendingReads(this, writes);
        this.watches = new WatchRegistry(this, () -> {
            writes.onWatchesSent();
            reads.sendQueued();
        });
        this.initialSync =
                new InitialSync(this, !options.session() && !readOnly, watches::sendQueued, reads::onSyncRefused);
        this.inbox = new CallQueue(loop, this::accept);
        this.pendingWrites = new PendingCalls(options.pendingWritesMax());
        this.pendingReads = new PendingCalls(options.pendingReadsMax());
        this.deadlines = new Deadlines(loop, options.requestTimeout(), action -> {
            reads.forEach(action);
            writes.forEach(action);
        });
        this.heartbeats = new Heartbeats(this);
        this.closer = new SessionCloser(this, options, () -> end(new SessionState.Closed()));
        this.lagProbe = new PeerLagProbe(this);
        this.states = new SessionStates(loop, () -> heartbeats.leaseLeft(null));
        this.addresses = new Addresses(options.addresses(), random);
        NameLookup names = new NameLookup(loop, options.addresses(), addresses, options.connectTimeout());
        this.guard = new EnsembleGuard(pin, loop, options, addresses, new GuardHost());
        this.preferredPeerReturn =
                new PreferredPeerReturn(loop, options, addresses, names, guard, random, this::returnToPreferredPeer);
        this.distances = new PeerDistances(loop, options, addresses, guard, random, this::onReordered);
        this.peerDiscovery = new PeerDiscovery(loop, addresses, pin, options.learnsPeers());
        this.attacher = new SessionAttacher(loop, connector, addresses, names, guard, options, newBackoff(), this);
    }

    /**
     * Returns a {@code Mono} that opens a new session for each subscriber. The session is emitted on the client's event
     * loop once it is attached to a peer.
     */
    public static Mono<ClientSession> open(ClientOptions options, ClientLoop loop, Random random) {
        return open(options, loop, random, null);
    }

    /** @param shared the pin of other clients, whose ensemble this client stays with; null for a pin of its own */
    public static Mono<ClientSession> open(
            ClientOptions options, ClientLoop loop, Random random, @Nullable EnsemblePin shared) {
        return new Mono<>() {
            @Override
            public void subscribe(CoreSubscriber<? super ClientSession> actual) {
                ClientSession session = new ClientSession(options, loop, random, orNew(shared), false);
                Opening opening = session.new Opening(actual);
                actual.onSubscribe(opening);
                loop.execute(() -> session.start(opening));
            }
        };
    }

    /**
     * Starts opening a session and returns immediately. The client keeps trying to connect until the application closes
     * it.
     */
    public static ClientSession inBackground(ClientOptions options, ClientLoop loop, Random random) {
        return inBackground(options, loop, random, null);
    }

    /** @param shared as for {@link #open(ClientOptions, ClientLoop, Random, EnsemblePin)} */
    public static ClientSession inBackground(
            ClientOptions options, ClientLoop loop, Random random, @Nullable EnsemblePin shared) {
        ClientSession session = new ClientSession(options, loop, random, orNew(shared), false);
        loop.execute(() -> {
            loop.onLinkageError(session::broken);
            session.deadlines.begin();
            session.attacher.start();
        });
        return session;
    }

    private static EnsemblePin orNew(@Nullable EnsemblePin shared) {
        return shared == null ? new EnsemblePin(logged -> {}) : shared;
    }

    private ClientSession connectReadOnly() {
        ClientSession connection = new ClientSession(options.forStaleReads(), loop, random, pin, true);
        connection.deadlines.begin();
        connection.attacher.start();
        return connection;
    }

    /**
     * Runs a read of any number of requests and streams. If the freshness allows it, the read may be repeated on a
     * read-only connection; other kinds of freshness are up to the read. Cold and thread-safe.
     */
    public <T> Mono<T> orStale(Freshness freshness, Function<ClientSession, Mono<T>> read) {
        return freshness instanceof Freshness.AllowStale stale ? staleReads.race(stale, read) : read.apply(this);
    }

    /** Reads with {@link Freshness#local()}. */
    public <R extends ServerReply> Mono<R> read(
            Routes.Route<?, R> route, Function<ReadStamp, ? extends ClientRequest> request) {
        return read(route, Freshness.local(), request);
    }

    /** Returns a read that is retried until it gets a response. Cold and thread-safe. */
    public <R extends ServerReply> Mono<R> read(
            Routes.Route<?, R> route, Freshness freshness, Function<ReadStamp, ? extends ClientRequest> request) {
        if (freshness instanceof Freshness.AllowStale stale) {
            return staleReads.race(stale, either -> either.read(route, request));
        }
        Mono<R> call = new Mono<>() {
            @Override
            public void subscribe(CoreSubscriber<? super R> actual) {
                inbox.submit(reads.new Read<R>(route, request, freshness, actual), actual, pendingReads);
            }
        };
        SimulatedHost host = loop.simulated();
        return observed(route, host == null ? call : host.recorded(route, () -> request.apply(ReadStamp.NONE), call));
    }

    /**
     * Returns a cold {@code Mono} that sends a write. The write is applied exactly once if the client has a session,
     * and at most once otherwise. Thread-safe.
     *
     * @param boundSession the session that the write is restricted to; null for any
     */
    public <R extends ServerReply> Mono<R> write(
            Routes.Route<?, R> route,
            @Nullable SessionId boundSession,
            Function<@Nullable WriteStamp, ? extends ClientRequest> request) {
        return write(route, boundSession, request, null);
    }

    Mono<ServerReply.MultiDone> startStream(
            RecipeSubscription stream,
            SessionId boundSession,
            Function<@Nullable WriteStamp, ClientRequest.Multi> request) {
        return write(Routes.ZNODE_MULTI, boundSession, request, stream);
    }

    @Override
    public RecipeChannel newChannel(SessionId owner, RecipeChannel.Listener listener) {
        return new RecipeSubscription(this, recipeStreams, owner, listener);
    }

    @Override
    public @Nullable SessionId liveSession() {
        return heartbeats.session();
    }

    private <R extends ServerReply> Mono<R> write(
            Routes.Route<?, R> route,
            @Nullable SessionId boundSession,
            Function<@Nullable WriteStamp, ? extends ClientRequest> request,
            @Nullable RecipeSubscription starts) {
        Mono<R> call = new Mono<>() {
            @Override
            public void subscribe(CoreSubscriber<? super R> actual) {
                WritePipeline.Write<R> write = writes.new Write<R>(route, boundSession, request, actual);
                write.starts = starts;
                inbox.submit(write, actual, pendingWrites);
            }
        };
        SimulatedHost host = loop.simulated();
        return observed(route, host == null ? call : host.recorded(route, () -> request.apply(ANY_STAMP), call));
    }

    /**
     * Keeps later calls from overtaking a call that consists of several writes. Cold and thread-safe.
     *
     * @param path the absolute path of the znode that the call writes
     * @param steps must subscribe to its first write immediately, and must not read: the read would wait for the steps
     */
    public <T> Mono<T> inOrder(ZnodePath path, Mono<T> steps) {
        return inOrder(path, () -> false, steps);
    }

    /** Like {@link #inOrder(ZnodePath, Mono)}; see {@link WriteSequence#expectsOneWrite}. */
    public <T> Mono<T> inOrder(ZnodePath path, BooleanSupplier expectsOneWrite, Mono<T> steps) {
        // The steps have their own subscriber, so that a caller without demand cannot stall the client.
        return FatalErrors.guard(Mono.create(sink -> {
            WriteSequence sequence = new WriteSequence(path.value(), expectsOneWrite);
            Disposable.Swap running = Disposables.swap();
            sink.onCancel(running);
            if (!running.isDisposed()) {
                running.update(steps.singleOptional()
                        .doFinally(end -> loop.execute(() -> writes.onSequenceEnded(sequence)))
                        .subscribe(
                                result -> sink.success(result.orElse(null)),
                                sink::error,
                                null,
                                Context.of(sink.contextView()).put(WriteSequence.class, sequence)));
            }
        }));
    }

    private <R> Mono<R> observed(Routes.Route<?, R> route, Mono<R> call) {
        CallObserver observer = options.observer();
        return observer == null ? call : observer.observe(route, call);
    }

    @Override
    public boolean isObserved() {
        return options.observer() != null;
    }

    /** Emits the current state and then every change. A slow subscriber skips to the latest state. Thread-safe. */
    public Flux<SessionState> states() {
        return states.states();
    }

    /** Says why peers that answer do not accept this client, or returns null. Thread-safe. */
    public @Nullable String refusal() {
        return attacher.refusal();
    }

    /** Thread-safe. */
    public ClientAccess access() {
        return access;
    }

    /** Emits an event for the current session, and then one whenever a session opens or is lost. Thread-safe. */
    public Flux<SessionEvent> events() {
        return events.events();
    }

    /** The highest zxid received from the service, initially {@link Zxid#ZERO}. Thread-safe. */
    public Zxid lastSeen() {
        Zxid seen = atLeast;
        return seen == null ? Zxid.ZERO : seen;
    }

    /**
     * How long the session is guaranteed to stay alive without further contact; zero once the lease has run out.
     * Thread-safe.
     *
     * @param boundSession the session to ask about, or null for the current session. If the given session is not the
     *     current one, the result is zero
     */
    public Duration leaseLeft(@Nullable SessionId boundSession) {
        return heartbeats.leaseLeft(boundSession);
    }

    /**
     * Returns the timeout that the service granted to the most recent session. Until the first session is open, returns
     * the requested timeout. Thread-safe.
     */
    public Duration timeout() {
        Duration granted = heartbeats.timeout();
        return granted.isZero() && options.session() ? options.sessionTimeout() : granted;
    }

    /**
     * Keeps the client from returning to its preferred peer until the result is disposed. The client still fails over
     * if its current peer fails. Thread-safe.
     */
    public Disposable pinToPeer() {
        peerPins.incrementAndGet();
        return Disposables.composite(peerPins::decrementAndGet);
    }

    /** Closes the session after all earlier writes, and completes when it is closed. Thread-safe. */
    public Mono<Void> close() {
        return shutdown.close();
    }

    private void closeSession() {
        loop.execute(this::beginClose);
    }

    private void abandonSession() {
        loop.execute(() -> end(new SessionState.Closed()));
    }

    private Duration effectiveTimeout() {
        return options.session() ? timeout() : options.sessionTimeout();
    }

    @Override
    public Shutdown shutdown() {
        return shutdown;
    }

    @Override
    public <T> Mono<T> termination() {
        // A late subscriber goes through the loop. Otherwise retry() would spin on its thread, or in the middle of
        // end().
        return Mono.defer(() -> terminated ? Mono.<Void>create(late -> loop.execute(late::success)) : ending.asMono())
                .then(Mono.error(this::terminationError));
    }

    /** Returns this client's single instance of the type, which is created on first use. Thread-safe. */
    public <T> T attachment(Class<T> type, Supplier<T> initial) {
        return type.cast(attachments.computeIfAbsent(type, absent -> initial.get()));
    }

    public ClientOptions options() {
        return options;
    }

    /** Returns the CAs of the latest peer's secret, the current one first; empty if its connection showed none. */
    public List<X509Certificate> authorities() {
        return Secret.authoritiesIn(serverChain);
    }

    @Override
    public ClientLoop loop() {
        return loop;
    }

    // ---- everything below runs on the event loop ----

    private void start(Opening newOpening) {
        loop.onLinkageError(this::broken);
        if (newOpening.isCancelled()) {
            return;
        }
        opening = newOpening;
        Duration timeout = options.requestTimeout();
        if (!timeout.isZero()) {
            newOpening.timeout = loop.after(timeout, this::notOpened);
        }
        deadlines.begin();
        attacher.start();
    }

    private void notOpened() {
        failOpening(notReachable((options.session() ? " opened a session" : " was reached") + " within "
                + options.requestTimeout().toMillis() + " ms"));
    }

    private NotReachableException notReachable(String what) {
        Throwable last = attacher.lastFailure();
        return new NotReachableException(
                "no peer of " + options.addresses() + what
                        + (last == null ? "" : "; last error: " + StreamErrors.describe(last)),
                last);
    }

    /**
     * Called when every peer has rejected this client permanently. If {@code connect()} is still pending, it fails. A
     * client that is already running keeps retrying, because an operator may soon fix the peers' configuration.
     * Meanwhile, the client's calls wait until they time out.
     */
    @Override
    public boolean onPermanentFailure() {
        boolean keepRetrying = opening == null;
        NotReachableException rejected = notReachable(" accepts this client");
        access.onLost(rejected);
        failOpening(rejected);
        return keepRetrying;
    }

    /** Terminates the client after a linkage error. All pending and future calls fail. */
    private void broken(LinkageError linkageError) {
        if (!terminated) {
            ClientClosedException why = ClientClosedException.of(linkageError);
            broken = why;
            failOpening(why);
            end(new SessionState.Closed());
        }
    }

    private void failOpening(Throwable why) {
        Opening failed = opening;
        if (failed != null) {
            opening = null;
            end(new SessionState.Closed());
            failed.cancelTimeout();
            failed.fail(why);
        }
    }

    private void accept(ClientCall<?> operation) {
        if (operation.isCancelled()) {
            operation.releaseSlot();
        } else if (terminated || closing && !operation.continuesSequence()) {
            operation.releaseSlot();
            operation.fail(terminationError());
        } else {
            deadlines.set(operation);
            operation.order = ++lastOrder;
            operation.precedingWatch = watches.lastNumber();
            try {
                operation.accepted();
                if (link == null && operation.route.equals(Routes.ENSEMBLE_STATUS)) {
                    attacher.hurry();
                }
            } catch (LinkageError linkageError) {
                broken(linkageError);
                operation.fail(terminationError());
            }
        }
    }

    @Override
    public ClientRequest.@Nullable OpenSession openRequest() {
        return options.session()
                ? new ClientRequest.OpenSession(
                        (int) options.sessionTimeout().toMillis(), session, NullableBytes.of(password), atLeast)
                : null;
    }

    @Override
    public boolean isReadOnly() {
        return readOnly;
    }

    @Override
    public boolean needsServingPeer() {
        return !readOnly && !watches.isEmpty();
    }

    @Override
    public void onUnidentified(ServerReply.Status status) {
        reads.answerStatusCalls(status);
    }

    boolean isTerminated() {
        return terminated;
    }

    @Override
    public void onAttached(Link attached, ServerReply.@Nullable SessionOpened opened, long sentNanos) {
        if (opened != null && session != null && !writes.serviceHasBoundWrites(opened.lastCxid())) {
            abandonRolledBackSession(attached, Duration.ofMillis(opened.timeoutMillis()));
            return;
        }
        link = attached;
        serverChain = attached.serverChain();
        access.onAccepted();
        if (readOnly) {
            atLeast = null; // any stale state will do, also an older one than the last peer had
        } else {
            preferredPeerReturn.attached(attached.address());
            distances.attached(attached);
            peerDiscovery.attached(attached);
        }
        guard.attached();
        seenOnConnection = Zxid.ZERO;
        attached.whenClosed(reason -> lost(attached, reason));
        boolean isNew = session == null;
        if (opened != null) {
            Zxid before = atLeast;
            // Opening or attaching a session is a transaction, so its zxid normally exceeds every zxid seen before. If
            // it does not, the service was reinitialised or restored from a backup.
            boolean isEarlier = before != null && !opened.zxid().isAfter(before);
            if (isEarlier || !writes.serviceHasAckedWrites(opened.lastCxid())) {
                onHistoryChanged(opened.zxid());
                writes.onHistoryChanged(opened.lastCxid());
            }
            seen(opened.zxid());
            session = opened.session();
            password = opened.password();
            heartbeats.attached(attached, opened.session(), Duration.ofMillis(opened.timeoutMillis()), sentNanos);
        } else if (!readOnly) {
            lagProbe.schedule();
        }
        SessionState before = states.state();
        states.enter(before == null || before.isLast() ? new SessionState.Connected() : new SessionState.ReAttached());
        if (opened != null && isNew) {
            events.opened(opened.session());
        }
        watches.attached(() -> {
            writes.attached(opened == null ? Integer.MAX_VALUE : opened.windowMax());
            reads.sendQueued();
        });
        List.copyOf(recipeStreams).forEach(RecipeSubscription::attached);
        Opening done = opening;
        if (done != null) {
            opening = null;
            done.cancelTimeout();
            watchdog.update(loop.watchForBlocking());
            done.succeed(this);
        }
    }

    /**
     * Stays away until the service has expired the session, because the service has lost writes with which the session
     * took or gave up locks, claims or memberships. If it continued, a lock that it has released would stay held for
     * ever. The lease ends at once. Closing the session would be faster, but would leave the work no time to stop.
     */
    private void abandonRolledBackSession(Link attached, Duration timeout) {
        String why = "the service has lost writes that were bound to " + name()
                + ", probably because a data directory was rolled back; waiting for the session to expire";
        LOG.warn("{}", why);
        attached.close();
        heartbeats.expired();
        states.suspend();
        attacher.startAfter(timeout.plus(EXPIRY_MARGIN), new NotReachableException(why, null));
    }

    @Override
    public boolean onOpenRefused(ServerReply.Refused refused) {
        if (!guard.isPinned()) { // otherwise the zxid may be another ensemble's
            seen(refused.zxid());
        }
        peerDiscovery.learnFrom(refused.message());
        switch (refused.code().next()) {
            case SESSION_OVER -> {
                if (session != null && refused.code() == ErrorCode.SESSION_EXPIRED) {
                    expired();
                    return !terminated;
                }
            }
            case BAD_REQUEST, NOT_APPLIED -> {
                if (opening != null) {
                    failOpening(ErrorResponses.exceptionOf(refused, 0));
                    return false;
                }
            }
            case RETRY_LATER, RETRY_ELSEWHERE, OUTCOME_UNKNOWN -> {}
        }
        return true;
    }

    /**
     * Suspends the local copies. Once the session's lease has run out, also fails the calls and new watches that are waiting
     * for a connection, so that their callers see the authentication error instead of a timeout. The client keeps reconnecting,
     * because an operator may restore the user's account. Established watches then resume.
     */
    @Override
    public void onCredentialsRejected(ServerReply.Refused refused) {
        Supplier<Throwable> why = () -> ErrorResponses.exceptionOf(refused, 0);
        access.onLost(why.get());
        if (heartbeats.leaseLeft(null).isZero() && !closing) {
            writes.failQueued(why);
            reads.failAll(why);
            watches.all().stream().filter(watch -> !watch.hasBegun()).forEach(watch -> watch.end(why.get()));
        }
    }

    private void lost(Link closedLink, @Nullable String reason) {
        if (reason != null) {
            peerDiscovery.learnFrom(reason);
        }
        if (closedLink == link) {
            if (reason != null) {
                attacher.onClosedBy(reason);
            }
            detach(reason == null ? "the connection was lost" : reason, closedLink.violation());
        }
    }

    @Override
    public void failOver(String why) {
        peerDiscovery.learnFrom(why);
        if (link != null) {
            detach(why, null);
        }
    }

    private void detach(String why, @Nullable Throwable cause) {
        Link left = link;
        if (left == null) {
            return;
        }
        LOG.info("{} disconnects from {}: {}{}", name(), left.address(), why, cause == null ? "" : ": " + cause);
        link = null;
        preferredPeerReturn.stop();
        distances.stop();
        peerDiscovery.stop();
        heartbeats.detached();
        lagProbe.stop();
        initialSync.stop();
        writes.detached();
        states.suspend();
        leave(left, cause != null ? cause : new NotReachableException(left.address() + ": " + why, null));
    }

    /**
     * Moves back to the preferred peer. Returns false instead if the client is disconnected, is held by
     * {@link #pinToPeer}, or has in-flight writes without a session. Such writes have no cxid, so they cannot be resent
     * safely.
     */
    private boolean returnToPreferredPeer() {
        if (link == null || peerPins.get() > 0 || session == null && writes.hasUnnumberedInFlight()) {
            return false;
        }
        addresses.startOver();
        detach("returning to the preferred peer", null);
        return true;
    }

    /** Leaves a far peer at once if possible, and otherwise whenever the client next looks for its preferred peer. */
    private void onReordered(Address connected, boolean isFar) {
        if (!isFar || !returnToPreferredPeer()) {
            preferredPeerReturn.attached(connected);
        }
    }

    /** Fails over to the next peer. */
    private void leave(Link left, Throwable why) {
        guard.contact();
        left.close(); // close first, so that detaching the watches sends no cancel frames
        watches.detached();
        recipeStreams.forEach(RecipeSubscription::detached);
        attacher.next(why);
    }

    @Override
    public void expired() {
        SessionId ended = session;
        if (closing || !options.lasting()) {
            end(closing ? new SessionState.Closed() : new SessionState.Expired());
        } else if (ended != null) { // null if this expiry was already handled
            openNextSession(ended);
        }
    }

    /**
     * Replaces an expired session. Writes sent in the expired session fail;
     * everything else waits for the new session.
     */
    private void openNextSession(SessionId ended) {
        LOG.warn("session {} has expired, so its ephemeral znodes and locks are gone; opening a new session", ended);
        session = null;
        password = null;
        heartbeats.expired();
        // Publish the state before failing the writes, so that their callers see it.
        states.enter(new SessionState.Expired());
        events.lost(SessionEvent.Reason.EXPIRED);
        writes.expired(ended);
        List.copyOf(recipeStreams).forEach(stream -> stream.end(new SessionExpiredException(ended)));
        Link left = link;
        // The connection is null if the client is already reconnecting.
        if (left != null) {
            link = null;
            leave(left, new SessionExpiredException(ended));
        }
    }

    private void beginClose() {
        if (closing || terminated) {
            return;
        }
        closing = true;
        heartbeats.endLease();
        if (session == null || opening != null) {
            end(new SessionState.Closed());
        } else {
            closer.start(writes, ++lastOrder, timeout());
        }
    }

    /** Terminates the client and fails all pending calls. */
    private void end(SessionState last) {
        if (terminated) {
            return;
        }
        terminated = true;
        LOG.info("{} {}", name(), last instanceof SessionState.Expired ? "has expired" : "is closed");
        heartbeats.stop();
        lagProbe.stop();
        initialSync.stop();
        states.enter(last); // before failing the calls, so that their callers see the final state
        access.onLost(terminationError());
        states.complete();
        events.lost(last instanceof SessionState.Expired ? SessionEvent.Reason.EXPIRED : SessionEvent.Reason.CLOSED);
        events.complete();
        ending.tryEmitEmpty();
        Link left = link;
        link = null;
        attacher.stop();
        preferredPeerReturn.stop();
        distances.stop();
        peerDiscovery.stop();
        staleReads.close();
        deadlines.end();
        watchdog.dispose();
        closer.stop();
        writes.failAll(this::terminationError);
        reads.failAll(this::terminationError);
        List.copyOf(recipeStreams).forEach(stream -> stream.end(terminationError()));
        for (WatchSubscription watch : watches.all()) {
            watch.end(last instanceof SessionState.Expired || broken != null ? terminationError() : null);
        }
        if (left != null) {
            guard.contact();
            left.close();
        }
        closed.tryEmitEmpty();
    }

    private Throwable terminationError() {
        if (broken != null) {
            return broken;
        }
        return states.state() instanceof SessionState.Expired
                ? new SessionExpiredException(session)
                : new ClientClosedException();
    }

    private String name() {
        if (readOnly) {
            return "a read-only connection";
        }
        return session == null ? "a client without a session" : session.toString();
    }

    @Override
    public void sendReadsBefore(long order) {
        reads.sendQueuedBefore(order);
    }

    @Override
    public boolean syncIfDue() {
        return initialSync.startIfDue();
    }

    @Override
    public void progress() {
        attacher.resetBackoff();
        peerDiscovery.onServed();
    }

    @Override
    public @Nullable Throwable connectionFailure() {
        return link == null ? attacher.lastFailure() : null;
    }

    @Override
    public @Nullable Link link() {
        return link;
    }

    @Override
    public @Nullable SessionId session() {
        return session;
    }

    @Override
    public @Nullable Zxid atLeast() {
        return atLeast;
    }

    @Override
    public void onHistoryChanged(Zxid zxid) {
        Zxid before = atLeast;
        Zxid now = Zxid.max(zxid, seenOnConnection);
        if (before != null && before.isAfter(now)) {
            String warning = "the service's zxid went back to " + now + " from " + before
                    + ". The service was reinitialised or restored from a backup";
            LOG.warn("{}: {}", name(), warning);
            pin.warn(warning);
            atLeast = now;
        }
    }

    @Override
    public void seen(Zxid zxid) {
        seenOnConnection = Zxid.max(seenOnConnection, zxid);
        Zxid before = atLeast;
        if (before == null ? zxid.value() > 0 : zxid.isAfter(before)) {
            atLeast = zxid;
        }
    }

    @Override
    public Backoff newBackoff() {
        return new Backoff(options.retryDelayMin(), options.retryDelayMax(), random);
    }

    @Override
    public void register(WatchSubscription watch) {
        if (terminated || closing) {
            watch.end(terminationError());
            return;
        }
        watches.add(watch);
    }

    @Override
    public WatchRegistry watches() {
        return watches;
    }

    private final class GuardHost implements EnsembleGuard.Host {
        @Override
        public boolean isReadOnly() {
            return readOnly;
        }

        @Override
        public Duration sessionTimeout() {
            return effectiveTimeout();
        }

        @Override
        public Duration leaseLeft() {
            return heartbeats.leaseLeft(null);
        }

        @Override
        public void onOtherEnsemble() {
            atLeast = null;
            initialSync.reset();
            staleReads.close();
        }
    }

    /** The subscriber waiting for the session to open. */
    private final class Opening extends SingleValueSubscription<ClientSession> {
        private @Nullable Disposable timeout;

        Opening(CoreSubscriber<? super ClientSession> actual) {
            super(actual);
        }

        void cancelTimeout() {
            if (timeout != null) {
                timeout.dispose();
            }
        }

        /** Closes the session, because no subscriber is left to receive it. */
        @Override
        void cancelled() {
            loop.execute(() -> {
                cancelTimeout();
                beginClose();
            });
        }
    }
}
