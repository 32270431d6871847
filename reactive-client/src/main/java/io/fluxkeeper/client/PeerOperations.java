package io.fluxkeeper.client;

import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Administrative operations on one peer. That is the connected peer, or a member to which it relays the requests.
 * Once the ensemble has users, only operators may call {@link #clients}, {@link #load} and {@link #handOver}.
 */
public final class PeerOperations {
    private final ClientSession session;

    /** The member that answers; null for the connected peer. */
    private final @Nullable PeerId member;

    PeerOperations(ClientSession session, @Nullable PeerId member) {
        this.member = member;
        this.session = session;
    }

    /** Lists this peer's client connections, oldest first. Pages are fetched on demand. */
    public Flux<ServerReply.ConnectedClient> clients() {
        return page(null)
                .expand(page -> page.more() && !page.clients().isEmpty()
                        ? page(page.clients().get(page.clients().size() - 1).connection())
                        : Mono.empty())
                .concatMapIterable(ServerReply.Clients::clients, 1);
    }

    private Mono<ServerReply.Clients> page(@Nullable Long after) {
        return send(Routes.PEER_CLIENTS, new ClientRequest.ListClients(after, null), ServerReply.Relayed::clients);
    }

    /** Measures how long this peer takes to make writes durable. */
    public Mono<ServerReply.Measured> measure() {
        return send(Routes.PEER_MEASURE, new ClientRequest.MeasurePeer(), ServerReply.Relayed::measured);
    }

    /**
     * Returns the clients and paths that have recently caused the most load on this peer. The paths are absolute, even
     * if this client has a chroot.
     *
     * @param window how far to look back: 1 to 60 seconds, rounded down to whole seconds
     */
    public Mono<ServerReply.Load> load(Duration window) {
        long seconds = window.toSeconds();
        if (seconds < 1 || seconds > ClientRequest.MeasureLoad.SECONDS_MAX) {
            return Mono.error(new BadRequestException(
                    ErrorCode.BAD_ARGUMENTS,
                    "the window must be 1 to " + ClientRequest.MeasureLoad.SECONDS_MAX + " seconds, not " + seconds,
                    null));
        }
        return send(Routes.PEER_LOAD, new ClientRequest.MeasureLoad((int) seconds), ServerReply.Relayed::load);
    }

    /**
     * Transfers leadership to another peer, as a leader does when it shuts down. No write is lost, and writes wait
     * until the new leader is established. Completes when this peer is no longer the leader. Fails with
     * {@link BadRequestException} if this peer is not the leader or the target is not ready.
     *
     * @param to the next leader; null for any peer
     */
    public Mono<ServerReply.HandedOver> handOver(@Nullable PeerId to) {
        return send(
                Routes.ENSEMBLE_HAND_OVER,
                new ClientRequest.HandOver(to),
                done -> new ServerReply.HandedOver(done.zxid()));
    }

    /** This peer's view of itself and the ensemble. */
    public Mono<ServerReply.Status> status() {
        return send(Routes.ENSEMBLE_STATUS, new ClientRequest.EnsembleStatus(), ServerReply.Relayed::status);
    }

    private <Q extends ClientRequest, R extends ServerReply> Mono<R> send(
            Routes.Route<Q, R> route, Q request, Function<ServerReply.Relayed, @Nullable R> part) {
        if (member == null) {
            return session.read(route, stamp -> request);
        }
        ClientRequest.Relay relay = new ClientRequest.Relay(
                member,
                route.name(),
                request instanceof ClientRequest.ListClients page ? page.after() : null,
                request instanceof ClientRequest.HandOver transfer ? transfer.to() : null,
                request instanceof ClientRequest.MeasureLoad load ? load.seconds() : null);
        return session.read(Routes.PEER_RELAY, stamp -> relay).map(relayed -> {
            if (relayed.failure() != null) {
                throw new NotReachableException(relayed.failure(), null);
            }
            return Objects.requireNonNull(part.apply(relayed));
        });
    }
}
