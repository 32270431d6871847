package io.fluxkeeper.server.client;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Identity;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import reactor.core.publisher.Mono;

/**
 * Passes administrative requests between members, so that a client needs to reach only one of them. No credential crosses the link: the relaying peer says only whether its client is an operator, and both peers authorize the request.
 *
 * <p>A request is that flag and the {@link ClientRequest.Relay} in CBOR. A response is a flag for success, and the reply or the rejection in CBOR.
 */
public final class PeerRelay {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(30);

    /** The maximum number of requests that this peer relays at once, for all clients together. */
    private static final int IN_FLIGHT_MAX = 32;

    private final BiFunction<ClientRequest, List<Identity>, Mono<ServerReply>> queries;
    private final Members members;
    private final AtomicInteger inFlight = new AtomicInteger();

    /** Delivers a request to {@link #respond} at a member, which may be this peer. */
    public interface Members {
        Members NONE = (peer, request) -> Mono.error(new IllegalStateException("it is not a member"));

        Mono<byte[]> send(PeerId peer, byte[] request);
    }

    /** @param queries answers a request about this peer */
    PeerRelay(BiFunction<ClientRequest, List<Identity>, Mono<ServerReply>> queries, Members members) {
        this.queries = queries;
        this.members = members;
    }

    /**
     * Emits a {@link ServerReply.Relayed} or a rejection, and never fails. The caller must have authorized the request.
     *
     * @param applied this peer's zxid; a client that saw another member's zxid would take this peer for stale
     */
    public Mono<ServerReply> forward(ClientRequest.Relay request, boolean operator, Zxid applied) {
        return Mono.using(
                inFlight::incrementAndGet,
                open -> open > IN_FLIGHT_MAX
                        ? Mono.just(ServerReply.Refused.of(
                                applied,
                                ErrorCode.TOO_BUSY,
                                "this peer is already relaying " + IN_FLIGHT_MAX + " requests; try again later"))
                        : exchange(request, operator, applied),
                open -> inFlight.decrementAndGet());
    }

    /**
     * Relays a client's request. Either peer may hide the paths of a load report, because the other one may not have
     * applied a new ACL yet.
     *
     * @param local the reply with which this peer's replica has authorized the request
     */
    Mono<ServerReply> forward(ClientRequest.Relay request, boolean operator, ServerReply.Relayed local) {
        String pathsHidden = local.load() == null ? null : local.load().pathsHidden();
        return forward(request, operator, local.zxid())
                .map(reply -> reply instanceof ServerReply.Relayed relayed && relayed.load() != null
                        ? ServerReply.Relayed.of(relayed.zxid(), relayed.load().hidingPaths(pathsHidden))
                        : reply);
    }

    private Mono<ServerReply> exchange(ClientRequest.Relay request, boolean operator, Zxid applied) {
        Duration timeout = request.relayed() instanceof ClientRequest.HandOver ? HAND_OVER_TIMEOUT : QUERY_TIMEOUT;
        return members.send(request.peer(), encode(operator, request))
                .map(response -> decode(response, request, applied))
                .timeout(
                        timeout,
                        Mono.fromSupplier(
                                () -> unanswered(request, applied, "it was silent for " + timeout.toSeconds() + " s")))
                .onErrorResume(failure -> Mono.just(unanswered(request, applied, describe(failure))));
    }

    /** This peer has validated the request, so a member that objects to its route does not know that route yet. */
    private static String describe(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains("field 'route'") ? "its version does not support the request" : message;
    }

    private static ServerReply unanswered(ClientRequest.Relay request, Zxid applied, String why) {
        return ServerReply.Relayed.empty(applied, "peer " + request.peer() + " did not answer: " + why);
    }

    private static ServerReply decode(byte[] response, ClientRequest.Relay request, Zxid applied) {
        Class<?> type = response[0] == 0
                ? ServerReply.Refused.class
                : Routes.of(request.relayed()).reply();
        Object reply = codec().readReply(type, response, 1, response.length - 1);
        if (reply instanceof ServerReply.Refused refused) {
            // Passing on a temporary error would make the client leave this peer, which is sound.
            return refused.code().passes()
                    ? unanswered(request, applied, refused.message())
                    : ServerReply.Refused.of(applied, refused.code(), refused.message());
        }
        return new ServerReply.Relayed(
                applied,
                reply instanceof ServerReply.Status status ? status : null,
                reply instanceof ServerReply.Measured measured ? measured : null,
                reply instanceof ServerReply.Clients clients ? clients : null,
                reply instanceof ServerReply.Load load ? load : null,
                null);
    }

    /** Answers a request that a member has relayed. */
    public Mono<byte[]> respond(byte[] request) {
        return Mono.fromCallable(() -> codec().readRequest(ClientRequest.Relay.class, request, 1, request.length - 1))
                .flatMap(relay -> queries.apply(relay.relayed(), request[0] == 0 ? List.of() : List.of(Identity.SUPER)))
                .map(reply -> encode(!(reply instanceof ServerReply.Refused), reply));
    }

    private static byte[] encode(boolean flag, Object message) {
        byte[] body = codec().write(message);
        return new BinaryWriter(1 + body.length)
                .writeBoolean(flag)
                .writeRaw(body, 0, body.length)
                .toByteArray();
    }

    private static ApiCodec codec() {
        return ApiCodec.of(ApiCodec.Format.CBOR);
    }
}
