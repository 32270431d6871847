package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientLoad;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ClientRequest.MeasureLoad;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminResponse;
import io.fluxkeeper.server.load.LoadMonitor;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code /load?seconds=10}: the clients and paths that have recently caused the most load on each member. */
public record LoadPage(MemberAddresses members, LoadMonitor monitor) implements AdminEndpoint {
    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("seconds"));
        int seconds = (int) query.number("seconds", 1, MeasureLoad.SECONDS_MAX, MeasureLoad.SECONDS_DEFAULT);
        return members.list()
                .flatMapSequential(member ->
                        ask(member.getKey(), seconds).map(reply -> json(member.getKey(), member.getValue(), reply)))
                .collectList()
                .map(AdminResponse::json);
    }

    /** This peer's own report bypasses the replica, so that an operator can find a client that overloads it. */
    private Mono<ServerReply> ask(PeerId member, int seconds) {
        return member.equals(members.self())
                ? monitor.report(Zxid.ZERO, member, seconds)
                : members.relay()
                        .forward(
                                new ClientRequest.Relay(member, Routes.PEER_LOAD.name(), null, null, seconds),
                                true,
                                Zxid.ZERO)
                        .map(reply -> reply instanceof ServerReply.Relayed relayed && relayed.load() != null
                                ? relayed.load()
                                : reply);
    }

    private static Map<String, @Nullable Object> json(PeerId peer, String address, ServerReply reply) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("peer", peer.value());
        json.put("address", address);
        if (reply instanceof ServerReply.Load load) {
            json.put("time", load.time());
            json.put("millis", load.millis());
            json.put("estimated", load.estimated());
            json.put("total", load.total());
            json.put("clients", load.clients().stream().map(LoadPage::json).toList());
            json.put("paths", load.paths());
        } else if (reply instanceof ServerReply.Relayed relayed) {
            json.put("failure", relayed.failure());
        } else if (reply instanceof ServerReply.Refused refused) {
            json.put("failure", refused.message());
        }
        return json;
    }

    private static Map<String, @Nullable Object> json(ClientLoad client) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("address", client.address());
        json.put("protocol", client.protocol());
        json.put("session", client.session() == null ? null : client.session().toString());
        json.put(
                "identities",
                client.identities().stream()
                        .map(who -> who.scheme() + ":" + who.id())
                        .toList());
        json.put("connections", client.connections());
        json.put("connected", client.connected());
        json.put("path", client.path());
        json.put("counts", client.counts());
        return json;
    }
}
