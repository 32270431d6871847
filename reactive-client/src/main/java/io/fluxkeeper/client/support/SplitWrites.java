package io.fluxkeeper.client.support;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.util.List;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Sends a batch of writes in smaller transactions if the peer's request limit is lower than the batch assumed. */
public final class SplitWrites {
    private SplitWrites() {}

    /** Sends the items in order. A part that is too large is halved, down to a single item. */
    public static <T, R> Flux<R> send(List<T> items, Function<List<T>, Mono<R>> transaction) {
        int half = items.size() / 2;
        return Flux.defer(() -> transaction.apply(items))
                .onErrorResume(
                        failure -> half > 0 && isTooLarge(failure),
                        tooLarge -> send(items.subList(0, half), transaction)
                                .concatWith(send(items.subList(half, items.size()), transaction)));
    }

    public static boolean isTooLarge(Throwable failure) {
        return failure instanceof BadRequestException rejected && rejected.code() == ErrorCode.TOO_LARGE;
    }
}
