package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.client.PeerRelay;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the client addresses of the current members, which differ from the configured ones after a membership change.
 */
public record MemberAddresses(AdminQuery adminQuery, PeerId self, PeersByClient peers, PeerRelay relay) {
    private static final Duration REPLICA_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Emits the client address of each member. Falls back to the configured addresses if the ensemble has no member
     * list or the replica does not answer.
     */
    Flux<Map.Entry<PeerId, String>> list() {
        return adminQuery
                .submit(new ClientRequest.ListMembers())
                .cast(ServerReply.Members.class)
                .transform(Timeouts.after(REPLICA_TIMEOUT))
                .onErrorComplete()
                .filter(members -> members.version() != null)
                .flatMapIterable(ServerReply.Members::members)
                .concatMap(member -> Mono.justOrEmpty(
                                member.peer().equals(self) ? peers.own() : withoutPeerPort(member.address()))
                        .map(address -> Map.entry(member.peer(), address)))
                .switchIfEmpty(Flux.fromIterable(peers.addresses().entrySet()));
    }

    /** Asks a member over the link between the peers. Empty if it does not answer there. */
    <T> Mono<T> ask(PeerId member, Routes.Route<?, T> route, Function<ServerReply.Relayed, @Nullable T> part) {
        return relay.forward(new ClientRequest.Relay(member, route.name(), null, null), true, Zxid.ZERO)
                .ofType(ServerReply.Relayed.class)
                .flatMap(relayed -> Mono.justOrEmpty(part.apply(relayed)));
    }

    /** Lists a member's clients over the link between the peers. Fails if the member does not answer there. */
    Flux<ServerReply.ConnectedClient> clients(PeerId member) {
        return clients(member, null)
                .expand(page -> page.more() && !page.clients().isEmpty()
                        ? clients(
                                member,
                                page.clients().get(page.clients().size() - 1).connection())
                        : Mono.empty())
                .concatMapIterable(ServerReply.Clients::clients, 1);
    }

    private Mono<ServerReply.Clients> clients(PeerId member, @Nullable Long after) {
        return relay.forward(new ClientRequest.Relay(member, Routes.PEER_CLIENTS.name(), after, null), true, Zxid.ZERO)
                .ofType(ServerReply.Relayed.class)
                .flatMap(relayed -> Mono.justOrEmpty(relayed.clients()))
                .single();
    }

    private static @Nullable String withoutPeerPort(@Nullable String address) {
        return address == null ? null : address.replaceFirst(":\\d+(:\\d+)$", "$1");
    }
}
