package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Finds the client addresses of the current members, which differ from the configured ones after a membership change.
 */
public record MemberAddresses(AdminQuery adminQuery, PeerId self, PeersByClient peers) {
    private static final Duration REPLICA_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Emits the client address of each member. Falls back to the configured addresses if the ensemble has no member
     * list or the replica does not answer.
     */
    Flux<String> list() {
        return adminQuery
                .submit(new ClientRequest.ListMembers())
                .cast(ServerReply.Members.class)
                .timeout(REPLICA_TIMEOUT)
                .onErrorComplete()
                .filter(members -> members.version() != null)
                .flatMapIterable(ServerReply.Members::members)
                .<String>mapNotNull(
                        member -> member.peer().equals(self) ? peers.own() : withoutPeerPort(member.address()))
                .switchIfEmpty(Flux.fromIterable(peers.addresses()));
    }

    private static @Nullable String withoutPeerPort(@Nullable String address) {
        return address == null ? null : address.replaceFirst(":\\d+(:\\d+)$", "$1");
    }
}
