package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.contract.ResponseSize;
import java.util.function.BiFunction;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Sends requests to this peer's replica without a client connection. */
public final class LocalRequests {
    private LocalRequests() {}

    /** Emits the reply on the replica's thread, or completes empty if the replica's mailbox is full. The replica sees each request as a separate connection, which closes after the reply. */
    public static Mono<ServerReply> submit(FrontServices front, BiFunction<Long, ReplyHandle, ReplicaInput> input) {
        return Mono.create(sink -> {
            long number = front.port().nextNumber();
            Disposable close = () -> front.mailbox().internal(new ReplicaInput.ConnectionClosed(number));
            ReplyHandle handle = (reply, applied) -> {
                front.mailbox().internal(new ReplicaInput.ResponsesSent(number, ResponseSize.counted(reply)));
                close.dispose(); // also after a cancellation, whose close may have overtaken the request
                sink.success(reply);
            };
            if (front.mailbox().client(input.apply(number, handle))) {
                sink.onCancel(close);
            } else {
                sink.success();
            }
        });
    }
}
