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
public record StatusPage(Inquiry inquiry, FrontPort port, String address) implements Page {
    @Override
    public Mono<Answer> answer(Query query) {
        query.allowOnly(Set.of());
        return inquiry.ask(new ClientRequest.EnsembleStatus())
                .cast(ServerReply.Status.class)
                .map(status -> Answer.json(PeerJson.status(address, status, port.connections(), status.zxid())));
    }
}
