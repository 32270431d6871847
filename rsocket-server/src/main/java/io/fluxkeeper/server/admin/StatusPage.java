package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.front.FrontPort;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * {@code /status}: this peer's status.
 *
 * @param address this peer's client address
 */
public record StatusPage(AdminQuery adminQuery, FrontPort port, String address) implements AdminEndpoint {
    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of());
        return adminQuery
                .submit(new ClientRequest.EnsembleStatus())
                .cast(ServerReply.Status.class)
                .map(status -> AdminResponse.json(PeerJson.status(address, status, port.connections(), status.zxid())));
    }
}
