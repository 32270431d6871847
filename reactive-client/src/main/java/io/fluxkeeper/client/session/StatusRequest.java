package io.fluxkeeper.client.session;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.ClientOptions;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Connector;
import io.fluxkeeper.client.connection.Credential;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.client.connection.StreamErrors;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Queries one address for its status over a dedicated connection. Confined to one event loop. */
public final class StatusRequest extends SingleValueSubscription<PeerStatus>
        implements ReplyHandler<ServerReply.Status> {
    /** Further use of the connection. Runs on the request's event loop, within its timeout. */
    interface FollowUp {
        /** Runs {@code done} when the connection is no longer needed. */
        void onStatus(Link link, ServerReply.Status status, Runnable done);

        /** Called instead if the peer requires a login and can neither accept nor reject it, as without a quorum. */
        default void onLoginUndecided() {}
    }

    private final ClientLoop loop;
    private final Connector connector;
    private final Duration queryTimeout;
    private final Address address;

    private final FollowUp followUp;

    private final List<Credential> credentials;
    private final Disposable.Swap credentialRead = Disposables.swap();
    private final Consumer<LinkageError> onLinkageError = this::broken;

    /**
     * Whether to send the credentials before the status request. The first attempt is anonymous, because an unhealthy
     * peer may be unable to verify credentials. This flag is set if that attempt fails, and from the start for
     * an ensemble with a secret, which would reject it.
     */
    private boolean authenticating;

    /** Whether a credential is on its way to a connected peer. */
    private boolean loggingIn;

    private @Nullable Disposable connecting;
    private @Nullable Disposable timeout;
    private @Nullable Link link;

    private StatusRequest(
            ClientOptions options,
            Duration queryTimeout,
            ClientLoop loop,
            Address address,
            FollowUp followUp,
            CoreSubscriber<? super PeerStatus> actual) {
        super(actual);
        this.loop = loop;
        this.connector =
                new Connector(loop, queryTimeout, options.keepAlive(), options.keepAliveTimeout(), options.tls());
        this.queryTimeout = queryTimeout;
        this.address = address;
        this.followUp = followUp;
        this.credentials = options.credentials();
        this.authenticating = options.pinnedLogin() != null;
    }

    /**
     * Queries all peers at the given addresses in parallel and emits the results in order. Cold.
     *
     * @param queryTimeout the timeout for all queries together
     */
    public static Flux<PeerStatus> queryAll(ClientOptions options, Duration queryTimeout, ClientLoop loop) {
        return Flux.defer(() -> new PeerListing(options, queryTimeout, loop).statuses());
    }

    /**
     * Queries one peer's status. A failure is emitted as part of the {@code PeerStatus}, not as an error, so that one
     * unavailable peer does not abort the queries of the other peers.
     */
    static Mono<PeerStatus> query(ClientOptions options, Duration queryTimeout, ClientLoop loop, Address address) {
        return query(options, queryTimeout, loop, address, (link, status, done) -> done.run());
    }

    /** Like {@link #query(ClientOptions, Duration, ClientLoop, Address)}, with a follow-up that precedes the result. */
    static Mono<PeerStatus> query(
            ClientOptions options, Duration queryTimeout, ClientLoop loop, Address address, FollowUp followUp) {
        return new Mono<>() {
            @Override
            public void subscribe(CoreSubscriber<? super PeerStatus> actual) {
                StatusRequest request = new StatusRequest(options, queryTimeout, loop, address, followUp, actual);
                actual.onSubscribe(request);
                loop.execute(request::begin);
            }
        };
    }

    private void begin() {
        if (isCancelled()) {
            return;
        }
        loop.onLinkageError(onLinkageError);
        timeout = loop.after(queryTimeout, this::timedOut);
        connect();
    }

    private void broken(LinkageError error) {
        failed(ClientClosedException.of(error));
    }

    private void timedOut() {
        if (loggingIn) {
            followUp.onLoginUndecided();
        }
        failed(new NotReachableException(address + " did not answer in time", null));
    }

    private void connect() {
        connecting = connector.connect(
                address,
                connected -> {
                    link = connected;
                    query(connected, authenticating ? 0 : credentials.size());
                },
                this::lost);
    }

    /** Sends the credentials from index {@code next} on, and then the status request. */
    private void query(Link connected, int next) {
        loggingIn = next < credentials.size();
        if (loggingIn) {
            credentialRead.update(credentials
                    .get(next)
                    .read(
                            loop,
                            queryTimeout,
                            connected.serverChain(),
                            request ->
                                    connected.request(Routes.AUTHENTICATE, request, next, new AuthHandler(connected)),
                            this::lost));
        } else {
            connected.request(Routes.ENSEMBLE_STATUS, new ClientRequest.EnsembleStatus(), authenticating ? 1 : 0, this);
        }
    }

    private final class AuthHandler implements ReplyHandler<ServerReply.WhoIs> {
        private final Link connected;

        AuthHandler(Link connected) {
            this.connected = connected;
        }

        @Override
        public void onReply(ServerReply.WhoIs who, int index) {
            query(connected, index + 1);
        }

        @Override
        public void onRefused(ServerReply.Refused refused, int index) {
            if (refused.code().next() == ErrorCode.Next.RETRY_ELSEWHERE
                    || refused.code().next() == ErrorCode.Next.RETRY_LATER) {
                followUp.onLoginUndecided();
            }
            failed(ErrorResponses.exceptionOf(refused, 0));
        }

        @Override
        public void onLost(Throwable cause, int index) {
            lost(cause);
        }
    }

    /**
     * Reconnects and repeats the request with credentials. Called after a NO_AUTH error, and also after a lost
     * connection, because a peer may disconnect an unauthenticated client before the NO_AUTH error arrives.
     *
     * @return false if there are no credentials or they were already tried
     */
    private boolean retryAuthenticated(int attempt) {
        if (attempt > 0 || credentials.isEmpty()) {
            return false;
        }
        if (!authenticating) {
            authenticating = true;
            if (link != null) {
                link.close();
            }
            connect();
        }
        return true;
    }

    @Override
    public void onReply(ServerReply.Status status, int attempt) {
        followUp.onStatus(Objects.requireNonNull(link), status, () -> answered(status));
    }

    private void answered(ServerReply.Status status) {
        stop();
        succeed(new PeerStatus(address.toString(), status, null));
    }

    @Override
    public void onRefused(ServerReply.Refused refused, int attempt) {
        if (refused.code() != ErrorCode.NO_AUTH || !retryAuthenticated(attempt)) {
            failed(ErrorResponses.exceptionOf(refused, 0));
        }
    }

    @Override
    public void onLost(Throwable cause, int attempt) {
        if (!retryAuthenticated(attempt)) {
            lost(cause);
        }
    }

    private void lost(Throwable cause) {
        failed(new NotReachableException(address + ": " + StreamErrors.describe(cause), cause));
    }

    @Override
    void cancelled() {
        loop.execute(this::stop);
    }

    private void failed(FluxkeeperException why) {
        stop();
        succeed(new PeerStatus(address.toString(), null, why));
    }

    private void stop() {
        loop.removeLinkageListener(onLinkageError);
        credentialRead.dispose();
        if (timeout != null) {
            timeout.dispose();
        }
        if (connecting != null) {
            connecting.dispose();
        }
        if (link != null) {
            link.close();
        }
    }
}
