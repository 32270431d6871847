package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code /ensemble}: the status of each peer, queried over its link, or else through its client port. */
public record EnsemblePage(MemberAddresses members, PeersByClient peers) implements AdminEndpoint {
    /**
     * How long to wait for each peer's status. This is shorter than the request timeout, so that one unresponsive peer
     * does not fail the whole request.
     */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of());
        return members.list()
                .flatMapSequential(
                        member -> members.ask(member.getKey(), Routes.ENSEMBLE_STATUS, ServerReply.Relayed::status)
                                .map(status -> new PeerStatus(member.getValue(), status, null))
                                .switchIfEmpty(status(member.getValue(), query.token()))
                                .map(status -> Map.entry(member.getKey(), status)))
                .collectList()
                .map(peers -> {
                    Zxid newest = peers.stream()
                            .map(peer -> peer.getValue().status())
                            .filter(Objects::nonNull)
                            .map(ServerReply.Status::zxid)
                            .reduce(Zxid.ZERO, Zxid::max);
                    return AdminResponse.json(peers.stream()
                            .map(peer -> json(peer.getKey(), peer.getValue(), newest))
                            .toList());
                });
    }

    private Mono<PeerStatus> status(String address, @Nullable String token) {
        return peers.query(
                        address,
                        token,
                        client -> client.statusOfAllPeers(PEER_TIMEOUT)
                                // A member's name may have several IP addresses, of which only some answer.
                                .takeUntil(peer -> peer.status() != null)
                                .last()
                                .map(peer -> new PeerStatus(address, peer.status(), peer.failure()))
                                .flatMap(EnsemblePage::orFailure))
                .transform(Timeouts.after(
                        PEER_TIMEOUT,
                        Mono.error(() -> new NotReachableException(address + " did not answer in time", null))))
                .onErrorResume(FluxkeeperException.class, failure -> Mono.just(new PeerStatus(address, null, failure)));
    }

    private static Mono<PeerStatus> orFailure(PeerStatus peer) {
        Throwable failure = peer.failure();
        return failure == null ? Mono.just(peer) : Mono.error(failure);
    }

    private static Map<String, @Nullable Object> json(PeerId id, PeerStatus peer, Zxid newest) {
        ServerReply.Status status = peer.status();
        if (status != null) {
            return PeerJson.status(peer.address(), status, status.connections(), newest);
        }
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("address", peer.address());
        json.put("peer", id.value());
        json.put(
                "failure", peer.failure() == null ? "no answer" : peer.failure().getMessage());
        return json;
    }
}
