package io.fluxkeeper.client.session;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.ClientOptions;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TooBusyException;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.Addresses;
import io.fluxkeeper.client.connection.Backoff;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Connector;
import io.fluxkeeper.client.connection.Credential;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.NameLookup;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.client.connection.StreamErrors;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.link.HappyEyeballs;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Finds a peer and opens or reattaches the session there. Connection attempts are staggered by {@link HappyEyeballs}.
 * If a peer connects but rejects the session, the next peer is tried immediately. After all peers have failed, the next
 * round starts after an exponential backoff. A peer that reattaches the session belongs to the client's ensemble; any
 * other use of a peer needs the consent of the {@link EnsembleGuard}. The session is never requested from two peers at once. Confined to the
 * client's event loop.
 */
final class SessionAttacher {
    private static final Logger LOG = LoggerFactory.getLogger(SessionAttacher.class);

    /**
     * How long a connection attempt runs alone before the next peer is tried in parallel. A healthy peer connects
     * within this time, even from another continent.
     */
    static final Duration HEAD_START = Duration.ofMillis(500);

    /** The reason with which a peer closes the connections of a revoked credential. */
    private static final String REVOKED = "the user or token that this client authenticated with has been removed";

    /** A peer and the time at which its connection attempt started. */
    private record Candidate(Address address, long sinceNanos) {}

    /** Callbacks to the session, invoked on the event loop. */
    interface Listener {
        /** The request that opens or reattaches the session; null for a client without a session. */
        ClientRequest.@Nullable OpenSession openRequest();

        /** Whether to accept only a peer in read-only mode. */
        boolean isReadOnly();

        /** Whether a client without a session must pass over peers that do not serve. Otherwise it can ask them for their status. */
        boolean needsServingPeer();

        /**
         * Called when the client has connected and has attached its session, if it has one.
         *
         * @param opened null for a client without a session
         * @param sentNanos when the attaching request was sent
         */
        void onAttached(Link link, ServerReply.@Nullable SessionOpened opened, long sentNanos);

        /** Called when a client that needs no serving peer has passed over one that it cannot identify. */
        void onUnidentified(ServerReply.Status status);

        /**
         * Called when a peer has rejected the request to open or reattach the session.
         *
         * @return whether to try another peer
         */
        boolean onOpenRefused(ServerReply.Refused refused);

        /**
         * Called when all peers have been tried without success, and at least one rejected the client's credentials.
         */
        void onCredentialsRejected(ServerReply.Refused refused);

        /**
         * Called when every peer has rejected this client with a permanent error.
         *
         * @return whether to keep retrying anyway
         */
        boolean onPermanentFailure();
    }

    private final ClientLoop loop;
    private final Connector connector;
    private final Addresses addresses;
    private final NameLookup names;
    private final EnsembleGuard guard;
    private final Duration peerTimeout;
    private final Duration retryDelayMin;
    private final Backoff backoff;
    private final Listener listener;

    /** The credentials sent first on every connection. */
    private final List<Credential> credentials;

    private @Nullable Attempt attempt;
    private @Nullable Disposable wait;
    private final Disposable.Swap lookup = Disposables.swap();

    /** Whether the current round has passed over a peer that can only be asked for its status. */
    private boolean metUnidentified;

    /** Whether {@link #wait} is the backoff after such a round. */
    private boolean mayHurry;

    /** Number of peers that have failed since the last successful response. */
    private int failures;

    /** Number of consecutive permanent failures, such as an untrusted certificate. */
    private int permanentFailures;

    private @Nullable Throwable lastFailure;

    /** The last rejection of the credentials in the current round, or null. */
    private ServerReply.@Nullable Refused authFailure;

    /** The last refusal in the current round, or null. */
    private @Nullable Throwable roundRefusal;

    /** The refusal that has kept the client out since an earlier round, or null. Read on any thread. */
    private volatile @Nullable Throwable refusal;

    SessionAttacher(
            ClientLoop loop,
            Connector connector,
            Addresses addresses,
            NameLookup names,
            EnsembleGuard guard,
            ClientOptions options,
            Backoff backoff,
            Listener listener) {
        this.loop = loop;
        this.connector = connector;
        this.addresses = addresses;
        this.names = names;
        this.guard = guard;
        this.peerTimeout = options.connectTimeout();
        this.credentials = options.credentials();
        this.retryDelayMin = options.retryDelayMin();
        this.backoff = backoff;
        this.listener = listener;
    }

    void start() {
        mayHurry = false;
        names.refresh(lookup, this::search);
    }

    private void search() {
        int leftInRound = addresses.size() - failures % addresses.size();
        attempt = new Attempt(leftInRound);
        attempt.search.begin();
    }

    /** Contacts no peer during the pause. Calls that time out meanwhile report the given cause. */
    void startAfter(Duration pause, Throwable why) {
        lastFailure = why;
        wait = loop.after(pause, this::start);
    }

    /** Shortens the backoff for a status call, if the last round met a peer that can answer it. */
    void hurry() {
        if (mayHurry) {
            stop();
            wait = loop.after(retryDelayMin, this::start);
        }
    }

    /** Tries the next peer after one has failed. */
    void next(@Nullable Throwable why) {
        next(why, 1);
    }

    private void next(@Nullable Throwable why, int peersTried) {
        stop();
        if (why != null) {
            recordFailure(why);
        }
        failures += peersTried;
        if (permanentFailures >= addresses.size() && !listener.onPermanentFailure()) {
            return;
        }
        if (permanentFailures >= addresses.size() && lastFailure != null && StreamErrors.needsLogin(lastFailure)) {
            authFailure = ServerReply.Refused.of(Zxid.ZERO, ErrorCode.NO_AUTH, StreamErrors.describe(lastFailure));
        }
        if (failures == addresses.size() && roundRefusal == null && !listener.isReadOnly()) {
            LOG.warn(
                    "no peer can be reached; the client keeps trying all peers. Last error: {}",
                    lastFailure == null ? "none" : StreamErrors.describe(lastFailure));
        }
        if (failures % addresses.size() == 0) {
            wait = loop.after(backoff.next(), this::start);
            mayHurry = metUnidentified;
            metUnidentified = false;
            publishRefusal(roundRefusal);
            roundRefusal = null;
            ServerReply.Refused rejection = authFailure;
            authFailure = null;
            if (rejection != null) {
                listener.onCredentialsRejected(rejection);
            }
        } else {
            start();
        }
    }

    /** Notes a revocation at once, because a busy peer may take longer to reject the credential than the client waits. */
    void onClosedBy(String reason) {
        if (reason.contains(REVOKED)) {
            Throwable revoked = new RefusedException(
                    ServerReply.Refused.of(Zxid.ZERO, ErrorCode.NO_AUTH, reason.substring(reason.indexOf(REVOKED))));
            roundRefusal = revoked;
            publishRefusal(revoked);
        }
    }

    /** Logs each kind of refusal once, although its text may vary from round to round. */
    private void publishRefusal(@Nullable Throwable now) {
        Throwable before = refusal;
        if (now == null || before == null || now.getClass() != before.getClass()) {
            refusal = now;
            if (now != null && !listener.isReadOnly()) {
                LOG.warn("{}; the client keeps trying all peers", refusal());
            }
        }
    }

    /** Says why peers that answer do not accept this client; null if it is connected, or no serving peer answers. Thread-safe. */
    @Nullable String refusal() {
        Throwable why = refusal;
        if (why == null) {
            return null;
        }
        if (why instanceof EnsembleGuard.OtherEnsembleException) {
            return why.getMessage();
        }
        return (why instanceof FluxkeeperException
                        ? "the ensemble refuses this client: "
                        : "no peer accepts this client: ")
                + StreamErrors.describe(why);
    }

    private void recordFailure(Throwable why) {
        lastFailure = why;
        if (why instanceof RefusedException
                || why instanceof BadRequestException
                || why instanceof TooBusyException
                || why instanceof EnsembleGuard.OtherEnsembleException
                || StreamErrors.isPermanent(why)) {
            roundRefusal = why;
        }
        permanentFailures = StreamErrors.isPermanent(why) ? permanentFailures + 1 : 0;
    }

    void stop() {
        mayHurry = false;
        lookup.update(Disposables.disposed());
        if (wait != null) {
            wait.dispose();
            wait = null;
        }
        if (attempt != null) {
            attempt.abort();
            attempt = null;
        }
    }

    /** Resets the failure counts and the backoff after a successful response. */
    void resetBackoff() {
        failures = 0;
        permanentFailures = 0;
        backoff.reset();
    }

    /** The failure of the last attempt, if any. A refusal takes precedence, because another peer may merely be down. */
    @Nullable Throwable lastFailure() {
        Throwable refused = refusal;
        return refused == null ? lastFailure : refused;
    }

    private static ServerReply.Refused notServing(ServerReply.Status status) {
        String why = "peer " + status.peer() + " is not serving" + (status.note() == null ? "" : ": " + status.note());
        return ServerReply.Refused.of(Zxid.ZERO, ErrorCode.NOT_SERVING, why);
    }

    /**
     * One attempt to attach the session: connects to peers in a staggered race, then attaches the session at the first
     * peer that answers.
     */
    private final class Attempt
            implements HappyEyeballs.Listener<Candidate, Link>, ReplyHandler<ServerReply.SessionOpened> {
        private final HappyEyeballs<Candidate, Link> search;
        private final Disposable.Swap credentialRead = Disposables.swap();
        private final Disposable.Swap admission = Disposables.swap();
        private final Disposable.Swap timeout = Disposables.swap();
        private @Nullable Link link;
        private long sentNanos;
        private boolean authenticating;

        Attempt(int triesMax) {
            search = new HappyEyeballs<>(
                    () -> new Candidate(addresses.next(), loop.nanos()),
                    triesMax,
                    HEAD_START,
                    loop::after,
                    (peer, connected, failed) -> connector.connect(peer.address(), connected, failed),
                    this);
        }

        @Override
        public void failed(Candidate peer, Throwable why, boolean last) {
            LOG.debug("gave up on {}: {}", peer.address(), why.toString());
            if (last) {
                next(why, search.tried());
            } else {
                recordFailure(why);
            }
        }

        @Override
        public void reached(Candidate peer, Link found) {
            link = found;
            setTimeout(found, peerTimeout.minusNanos(loop.nanos() - peer.sinceNanos()));
            if (listener.isReadOnly()) {
                found.request(
                        Routes.PEER_READ_ONLY,
                        new ClientRequest.BeginReadOnly(),
                        0,
                        new Step<>(begun -> authenticate(found, 0)));
            } else {
                authenticate(found, 0);
            }
        }

        /**
         * Sends the credentials one at a time, starting at index {@code next}, and then opens the session. Waiting for
         * each response ensures that all later requests are authenticated.
         */
        private void authenticate(Link found, int next) {
            authenticating = next < credentials.size();
            if (authenticating) {
                credentialRead.update(credentials
                        .get(next)
                        .read(
                                loop,
                                peerTimeout,
                                found.serverChain(),
                                request -> found.request(
                                        Routes.AUTHENTICATE,
                                        request,
                                        next,
                                        new Step<>(identities -> authenticate(found, next + 1))),
                                this::refused));
            } else {
                open(found);
            }
        }

        private void timedOut(Address peer) {
            if (authenticating && roundRefusal == null) {
                roundRefusal = refusal; // an unfinished check does not overturn the last verdict
            }
            refused(connector.notServingError(peer));
        }

        private void open(Link found) {
            ClientRequest.OpenSession open = listener.openRequest();
            if (open == null) {
                // Also the first peer is asked, because an open connection alone does not prove that it responds.
                admit(found, verdict -> onStatus(verdict.status()));
            } else if (open.session() == null && guard.isPinned()) {
                admit(found, verdict -> requestSession(found));
            } else {
                requestSession(found);
            }
        }

        private void requestSession(Link found) {
            sentNanos = loop.nanos();
            found.request(Routes.SESSION_OPEN, Objects.requireNonNull(listener.openRequest()), 0, this);
        }

        /** Asks the peer for its status, and continues if the guard admits it. */
        private void admit(Link found, Consumer<EnsemblePin.Verdict> then) {
            found.request(
                    Routes.ENSEMBLE_STATUS,
                    new ClientRequest.EnsembleStatus(),
                    0,
                    new Step<ServerReply.Status>(status -> onVerdict(found, guard.check(status), then)));
        }

        private void onVerdict(Link found, EnsemblePin.Verdict verdict, Consumer<EnsemblePin.Verdict> then) {
            if (verdict.match() == EnsemblePin.Match.OTHER) {
                await(found, guard.leaveFor(found.address(), verdict), () -> then.accept(verdict));
            } else if (guard.accept(verdict)) {
                then.accept(verdict);
            } else {
                passOver(verdict.status());
            }
        }

        private void passOver(ServerReply.Status status) {
            boolean reports = listener.openRequest() == null && !listener.needsServingPeer();
            metUnidentified |= reports;
            believe(notServing(status));
            if (reports) {
                listener.onUnidentified(status);
            }
        }

        private void setTimeout(Link found, Duration left) {
            timeout.update(loop.after(left.isNegative() ? Duration.ZERO : left, () -> timedOut(found.address())));
        }

        private void onStatus(ServerReply.Status status) {
            if (status.serving()) {
                addresses.reached();
            }
            if (status.serving() || !listener.needsServingPeer()) {
                done(null);
            } else {
                onRefused(notServing(status), 0);
            }
        }

        @Override
        public void onReply(ServerReply.SessionOpened opened, int any) {
            if (attempt == this) {
                addresses.reached();
                done(opened);
            }
        }

        @Override
        public void onRefused(ServerReply.Refused refused, int any) {
            Link found = link;
            if (attempt != this || found == null || refused.code() != ErrorCode.SESSION_EXPIRED) {
                believe(refused);
            } else if (guard.isPinned()) {
                admit(found, verdict -> onExpiry(found, refused, verdict.match() != EnsemblePin.Match.UNKNOWN));
            } else {
                onExpiry(found, refused, false);
            }
        }

        /** Any ensemble calls a session that it does not know expired. */
        private void onExpiry(Link found, ServerReply.Refused refused, boolean identified) {
            if (identified) {
                believe(refused);
            } else {
                await(found, guard.confirmExpiry(found.address()), () -> believe(refused));
            }
        }

        /** Waits for a decision of the guard, which has a timeout of its own. */
        private void await(Link found, Mono<Void> consent, Runnable then) {
            timeout.update(Disposables.disposed());
            admission.replace(consent.subscribe(null, this::refused, () -> {
                setTimeout(found, peerTimeout);
                then.run();
            }));
        }

        private void believe(ServerReply.Refused refused) {
            if (attempt == this && listener.onOpenRefused(refused)) {
                if (refused.code() == ErrorCode.NO_AUTH) {
                    authFailure = refused;
                }
                refused(ErrorResponses.exceptionOf(refused, 0));
            }
        }

        @Override
        public void onLost(Throwable cause, int any) {
            refused(cause);
        }

        /** Handles the response to a request after which the attempt continues. */
        private final class Step<R extends ServerReply> implements ReplyHandler<R> {
            private final Consumer<R> then;

            Step(Consumer<R> then) {
                this.then = then;
            }

            @Override
            public void onReply(R reply, int any) {
                if (attempt == Attempt.this && link != null) {
                    then.accept(reply);
                }
            }

            @Override
            public void onRefused(ServerReply.Refused refused, int any) {
                Attempt.this.onRefused(refused, any);
            }

            @Override
            public void onLost(Throwable cause, int any) {
                refused(cause);
            }
        }

        private void done(ServerReply.@Nullable SessionOpened opened) {
            Link attached = link;
            if (attached != null) {
                // From here on, the listener owns the connection.
                link = null;
                authFailure = null;
                roundRefusal = null;
                refusal = null;
                metUnidentified = false;
                stop();
                listener.onAttached(attached, opened, sentNanos);
            }
        }

        /** Gives up on the connected peer, which did not attach the session. */
        private void refused(Throwable cause) {
            if (attempt == this && link != null) {
                Throwable violation = link.violation();
                Throwable why = violation == null ? cause : violation;
                LOG.debug("gave up on {}: {}", link.address(), why.toString());
                next(why, search.tried());
            }
        }

        void abort() {
            timeout.dispose();
            search.dispose();
            credentialRead.dispose();
            admission.dispose();
            if (link != null) {
                link.close();
            }
        }
    }
}
