package io.fluxkeeper.client.session;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.ClientOptions;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Connector;
import io.fluxkeeper.client.connection.StreamErrors;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Queries one address for its status over a dedicated connection. Confined to one event loop. */
public final class StatusRequest extends Answer<PeerStatus> implements ReplyHandler<ServerReply.Status> {
    private final ClientLoop loop;
    private final Connector connector;
    private final Duration patience;
    private final Address address;
    private final List<ClientRequest.Authenticate> proofs;

    /**
     * Whether to authenticate first. Done only after an anonymous request fails, because an unhealthy peer may be
     * unable to verify credentials.
     */
    private boolean proving;

    private @Nullable Disposable connecting;
    private @Nullable Disposable timeout;
    private @Nullable Link link;

    private StatusRequest(
            ClientOptions options,
            Duration patience,
            ClientLoop loop,
            Address address,
            CoreSubscriber<? super PeerStatus> actual) {
        super(actual);
        this.loop = loop;
        this.connector = new Connector(loop, patience, options.keepAlive(), options.keepAliveTimeout(), options.tls());
        this.patience = patience;
        this.address = address;
        this.proofs = options.proofs();
    }

    /**
     * Queries all addresses in parallel and emits the results in order. Cold.
     *
     * @param patience the timeout for all queries together
     */
    public static Flux<PeerStatus> askAll(ClientOptions options, Duration patience, ClientLoop loop) {
        return Flux.fromIterable(options.addresses())
                .flatMapSequential(address -> ask(options, patience, loop, address), Integer.MAX_VALUE);
    }

    /** Emits a failure as a value, so that one unavailable peer does not abort the other queries. */
    static Mono<PeerStatus> ask(ClientOptions options, Duration patience, ClientLoop loop, Address address) {
        return new Mono<>() {
            @Override
            public void subscribe(CoreSubscriber<? super PeerStatus> actual) {
                StatusRequest request = new StatusRequest(options, patience, loop, address, actual);
                actual.onSubscribe(request);
                loop.execute(request::begin);
            }
        };
    }

    private void begin() {
        if (isCancelled()) {
            return;
        }
        loop.onLinkageError(misfit -> failed(ClientClosedException.of(misfit)));
        timeout = loop.after(
                patience, () -> failed(new NotReachableException(address + " did not answer in time", null)));
        connect();
    }

    private void connect() {
        connecting = connector.connect(
                address,
                connected -> {
                    link = connected;
                    ask(connected, proving ? 0 : proofs.size());
                },
                this::lost);
    }

    /** @param next the index of the next credential to send before the status request */
    private void ask(Link connected, int next) {
        if (next < proofs.size()) {
            connected.request(Routes.AUTHENTICATE, proofs.get(next), next, new Proved(connected));
        } else {
            connected.request(Routes.ENSEMBLE_STATUS, new ClientRequest.EnsembleStatus(), proving ? 1 : 0, this);
        }
    }

    private final class Proved implements ReplyHandler<ServerReply.WhoIs> {
        private final Link connected;

        Proved(Link connected) {
            this.connected = connected;
        }

        @Override
        public void onReply(ServerReply.WhoIs who, int place) {
            ask(connected, place + 1);
        }

        @Override
        public void onRefused(ServerReply.Refused refused, int place) {
            failed(Refusals.exceptionOf(refused, 0));
        }

        @Override
        public void onLost(Throwable cause, int place) {
            lost(cause);
        }
    }

    /**
     * Retries with authentication. Also used after a lost connection, because a peer disconnects an unauthenticated
     * client and its error may not arrive.
     *
     * @return false if there are no credentials or they were already tried
     */
    private boolean proveInstead(int attempt) {
        if (attempt > 0 || proofs.isEmpty()) {
            return false;
        }
        if (!proving) {
            proving = true;
            if (link != null) {
                link.close();
            }
            connect();
        }
        return true;
    }

    @Override
    public void onReply(ServerReply.Status status, int attempt) {
        stop();
        succeed(new PeerStatus(address.toString(), status, null));
    }

    @Override
    public void onRefused(ServerReply.Refused refused, int attempt) {
        if (refused.code() != ErrorCode.NO_AUTH || !proveInstead(attempt)) {
            failed(Refusals.exceptionOf(refused, 0));
        }
    }

    @Override
    public void onLost(Throwable cause, int attempt) {
        if (!proveInstead(attempt)) {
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
