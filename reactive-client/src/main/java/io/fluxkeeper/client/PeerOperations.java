package io.fluxkeeper.client;

import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Administrative operations on one peer. All requests go to the connected peer, so use a client with a single address.
 * Once the ensemble has users, only operators may call {@link #clients} and {@link #handOver}.
 */
public final class PeerOperations {
    private final ClientSession session;

    PeerOperations(ClientSession session) {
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
        return session.read(Routes.PEER_CLIENTS, stamp -> new ClientRequest.ListClients(after, null));
    }

    /** Measures how long this peer takes to make writes durable. */
    public Mono<ServerReply.Measured> measure() {
        return session.read(Routes.PEER_MEASURE, stamp -> new ClientRequest.MeasurePeer());
    }

    /**
     * Transfers leadership to another peer, as a leader does when it shuts down. No write is lost, and writes wait
     * until the new leader is established. Completes when this peer is no longer the leader. Fails with
     * {@link BadRequestException} if this peer is not the leader or the target is not ready.
     *
     * @param to the next leader; null for any peer
     */
    public Mono<ServerReply.HandedOver> handOver(@Nullable PeerId to) {
        return session.read(Routes.ENSEMBLE_HAND_OVER, stamp -> new ClientRequest.HandOver(to));
    }
}
