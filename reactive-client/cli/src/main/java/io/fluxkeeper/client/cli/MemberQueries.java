package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperAdmin;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.PeerOperations;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.cli.BlockingClient.PeerResponse;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Asks every member through the connected peer, which works behind a load balancer and with that peer's operator token. */
final class MemberQueries {
    static final String ALL = "Ask all members through one peer, instead of only those named by --connect.";

    static final int IN_FLIGHT_MAX = 8;

    private MemberQueries() {}

    /** Returns one response per member, under the member's client address. */
    static <T> List<PeerResponse<T>> askAll(BlockingClient service, Function<PeerOperations, Mono<T>> request)
            throws InterruptedException {

        FluxkeeperAdmin admin = service.forReads().admin();
        ServerReply.Members members = service.await(admin.members().list());
        return service.awaitEnd(Flux.fromIterable(members.members())
                .flatMapSequential(
                        member -> {
                            String address = Objects.requireNonNullElse(clientAddress(member), "peer " + member.peer());
                            return request.apply(admin.peer(member.peer()))
                                    .map(value -> new PeerResponse<>(address, value, null))
                                    .onErrorResume(failure -> Mono.just(new PeerResponse<>(address, null, failure)));
                        },
                        IN_FLIGHT_MAX)
                .collectList());
    }

    static List<PeerStatus> statuses(BlockingClient service) throws InterruptedException {
        return askAll(service, PeerOperations::status).stream()
                .map(peer -> new PeerStatus(
                        peer.address(),
                        peer.value(),
                        peer.failure() == null
                                ? null
                                : new NotReachableException(PeerFailures.describe(peer.failure()), peer.failure())))
                .toList();
    }

    static @Nullable String clientAddress(ServerReply.Member member) {
        String address = member.address();
        return address == null ? null : clientAddress(address);
    }

    /** Turns {@code HOST:PEERPORT:CLIENTPORT} into {@code HOST:CLIENTPORT}. */
    static String clientAddress(String address) {
        return address.replaceFirst(":\\d+(:\\d+)$", "$1");
    }
}
