package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaInspector;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.read.ReadProcessor;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.LocalRequests;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Sends requests to the local replica on behalf of an operator, bypassing ACLs. */
public final class AdminQuery {
    private static final byte[] NO_PASSWORD = {};
    static final List<Identity> OPERATOR = List.of(Identity.SUPER);

    private final FrontServices front;
    private final Scheduler scheduler;

    /** @param scheduler processes the responses, to keep that work off the replica thread */
    public AdminQuery(FrontServices front, Scheduler scheduler) {
        this.front = front;
        this.scheduler = scheduler;
    }

    /** Returns the reply. A rejection is signalled as an {@link AdminEndpoint.AdminRequestException} error. */
    Mono<ServerReply> submit(ClientRequest request) {
        return submit(request, OPERATOR);
    }

    /**
     * Like {@link #submit(ClientRequest)}, but passes the caller's identities, because the ACL of a new znode may grant
     * access to the identities of its creator.
     */
    Mono<ServerReply> submit(ClientRequest request, List<Identity> who) {
        return submit((number, handle) -> new ReplicaInput.Requested(number, handle, request, NO_PASSWORD, who));
    }

    /** Like {@link #submit(ClientRequest, List)}, but emits the replica's rejection as a reply. */
    Mono<ServerReply> replyTo(ClientRequest request, List<Identity> who) {
        return reply((number, handle) -> new ReplicaInput.Requested(number, handle, request, NO_PASSWORD, who));
    }

    /** Returns the statistics for ZooKeeper-compatible monitoring. */
    public Mono<ServerReply.Overview> overview() {
        return submit((number, handle) ->
                        new ReplicaInput.FifoRequested(number, handle, new FifoRequest.Status(), OPERATOR))
                .cast(ServerReply.Overview.class);
    }

    private Mono<ServerReply> submit(BiFunction<Long, ReplyHandle, ReplicaInput> input) {
        return reply(input)
                .flatMap(reply ->
                        reply instanceof ServerReply.Refused refused ? Mono.error(errorOf(refused)) : Mono.just(reply));
    }

    private Mono<ServerReply> reply(BiFunction<Long, ReplyHandle, ReplicaInput> input) {
        return LocalRequests.submit(front, input)
                .switchIfEmpty(Mono.error(AdminQuery::tooBusy))
                .publishOn(scheduler);
    }

    /** Runs a quick read of the tree or the sessions on the replica thread. Empty if the reader returns null. */
    <T> Mono<T> inspect(Function<ReplicaInspector, @Nullable T> reader) {
        return inspectConnections(replica -> {
            if (!replica.servesReads()) {
                throw new AdminEndpoint.AdminRequestException(
                        HttpResponseStatus.SERVICE_UNAVAILABLE, ReadProcessor.NOT_SERVING);
            }
            return reader.apply(replica);
        });
    }

    /** Like {@link #inspect}, but also works while the peer is not serving client requests. */
    <T> Mono<T> inspectConnections(Function<ReplicaInspector, @Nullable T> reader) {
        return Mono.<T>create(sink -> {
                    ReplicaInput input = new ReplicaInput.Inspect(replica -> {
                        try {
                            sink.success(reader.apply(replica));
                        } catch (RuntimeException failed) {
                            sink.error(failed);
                        }
                    });
                    if (!front.mailbox().client(input)) {
                        sink.error(tooBusy());
                    }
                })
                .publishOn(scheduler);
    }

    Mono<ReplicaInspector.ZnodeInfo> znode(ZnodePath path) {
        return this.<ReplicaInspector.ZnodeInfo>inspect(replica -> replica.znode(path.value()))
                .switchIfEmpty(Mono.error(() -> AdminEndpoint.AdminRequestException.noZnode(path)));
    }

    static AdminEndpoint.AdminRequestException errorOf(ServerReply.Refused refused) {
        // An HTTP client has not written the transaction, so the position of the failed operation means nothing to it.
        String message = refused.message().replaceFirst("^(then|otherwise)\\[\\d+]: ", "");
        return new AdminEndpoint.AdminRequestException(statusOf(refused.code()), message);
    }

    static HttpResponseStatus statusOf(ErrorCode code) {
        return switch (code) {
            case NO_NODE -> HttpResponseStatus.NOT_FOUND;
            case NODE_EXISTS, BAD_VERSION, NOT_EMPTY, NO_CHILDREN_FOR_EPHEMERALS, VALUE_CHANGED ->
                HttpResponseStatus.CONFLICT;
            case NO_AUTH -> HttpResponseStatus.FORBIDDEN;
            case PAST_INCOMPLETE -> HttpResponseStatus.GONE;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case OUTCOME_UNKNOWN -> HttpResponseStatus.GATEWAY_TIMEOUT;
            default -> code.passes() ? HttpResponseStatus.SERVICE_UNAVAILABLE : HttpResponseStatus.BAD_REQUEST;
        };
    }

    private static AdminEndpoint.AdminRequestException tooBusy() {
        return new AdminEndpoint.AdminRequestException(
                HttpResponseStatus.SERVICE_UNAVAILABLE,
                ErrorCode.TOO_BUSY + ": this peer has too many requests waiting; try again");
    }
}
