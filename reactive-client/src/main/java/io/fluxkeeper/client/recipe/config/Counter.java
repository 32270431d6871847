package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.Codec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A distributed counter that starts at 0, built on {@link Setting}. The value is always stored as JSON, regardless of
 * the client's codec.
 */
public final class Counter {
    private final Setting<Long> number;

    private final ZnodePath path;

    private Counter(ZnodePath path) {
        this.path = path;
        this.number = Setting.of(path.value(), Long.class);
    }

    /** @throws IllegalArgumentException if the path is invalid */
    public static Counter of(String path) {
        return new Counter(ZnodePath.of(path));
    }

    /**
     * Adds to the counter and emits the new value. After an {@link io.fluxkeeper.client.OutcomeUnknownException}, the
     * addition may have been applied, but never twice.
     *
     * @param difference may be negative; an overflow fails with {@link ArithmeticException}
     */
    public Mono<Long> add(FluxkeeperClient client, long difference) {
        return client.raw()
                .multi(List.of(new RecipeOperation.Add(path, difference)))
                .map(done -> ((OperationResult.Added) done.results().get(0)).value())
                .onErrorMap(BadRequestException.class, this::translate);
    }

    /** The service has one error code for a bad request and for a bad stored value, so only its message tells them apart. */
    private Throwable translate(BadRequestException rejected) {
        String message = String.valueOf(rejected.getMessage());
        if (message.endsWith("must be a decimal 64-bit integer")) {
            return new InvalidSettingException(path.value(), "is not a 64-bit integer", rejected);
        }
        return message.endsWith("would overflow 64 bits") ? new ArithmeticException(message) : rejected;
    }

    public Mono<Long> get(FluxkeeperClient client) {
        return number.get(client.withCodec(Codec.json())).defaultIfEmpty(0L);
    }

    /**
     * Streams the current value and then every change. Emits nothing until the counter is first written. A slow
     * subscriber skips to the latest value.
     */
    public Flux<Long> values(FluxkeeperClient client) {
        return number.values(client.withCodec(Codec.json()));
    }
}
