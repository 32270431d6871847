package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.AnswerSize;
import io.fluxkeeper.core.replica.contract.LineRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.front.FrontServices;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.function.BiFunction;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;

/** Asks this peer's replica for an operator, whom no access control list holds back. */
public final class Inquiry {
    private static final byte[] NO_PASSWORD = {};
    private static final List<Identity> OPERATOR = List.of(Identity.SUPER);

    private final FrontServices front;
    private final Scheduler scheduler;

    /** @param scheduler where answers are dealt with: not on the replica's thread, which brings them */
    public Inquiry(FrontServices front, Scheduler scheduler) {
        this.front = front;
        this.scheduler = scheduler;
    }

    /** The reply, unless it is a refusal: that is a {@link Page.BadQuery}. */
    Mono<ServerReply> ask(ClientRequest request) {
        return ask(request, OPERATOR);
    }

    /** @param who asks; a znode that it creates may be theirs */
    Mono<ServerReply> ask(ClientRequest request, List<Identity> who) {
        return ask((number, handle) -> new ReplicaInput.Requested(number, handle, request, NO_PASSWORD, who));
    }

    /** What monitoring made for ZooKeeper asks for. */
    public Mono<ServerReply.Overview> overview() {
        return ask((number, handle) -> new ReplicaInput.InLine(number, handle, new LineRequest.Status(), OPERATOR))
                .cast(ServerReply.Overview.class);
    }

    private Mono<ServerReply> ask(BiFunction<Long, ReplyHandle, ReplicaInput> input) {
        return Mono.<ServerReply>create(sink -> send(input, sink))
                .publishOn(scheduler)
                .flatMap(reply -> reply instanceof ServerReply.Refused refused
                        ? Mono.error(new Page.BadQuery(statusOf(refused.code()), refused.message()))
                        : Mono.just(reply));
    }

    private static HttpResponseStatus statusOf(ErrorCode code) {
        return switch (code) {
            case NO_NODE -> HttpResponseStatus.NOT_FOUND;
            case NODE_EXISTS, BAD_VERSION, NOT_EMPTY, NO_CHILDREN_FOR_EPHEMERALS -> HttpResponseStatus.CONFLICT;
            case NO_AUTH -> HttpResponseStatus.FORBIDDEN;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case OUTCOME_UNKNOWN -> HttpResponseStatus.GATEWAY_TIMEOUT;
            default -> code.passes() ? HttpResponseStatus.SERVICE_UNAVAILABLE : HttpResponseStatus.BAD_REQUEST;
        };
    }

    /** Each question counts as a connection of its own, which is over with the answer. */
    private void send(BiFunction<Long, ReplyHandle, ReplicaInput> input, MonoSink<ServerReply> sink) {
        long number = front.port().nextNumber();
        ReplyHandle handle = (reply, applied) -> {
            front.mailbox().internal(new ReplicaInput.AnswersTaken(number, AnswerSize.counted(reply)));
            sink.success(reply);
        };
        if (front.mailbox().client(input.apply(number, handle))) {
            sink.onDispose(() -> front.mailbox().internal(new ReplicaInput.ConnectionClosed(number)));
        } else {
            sink.error(new Page.BadQuery(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    ErrorCode.TOO_BUSY + ": this peer has too many requests waiting; try again"));
        }
    }
}
