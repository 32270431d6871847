package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/** Lets recipes report invalid arguments as error signals, in the same way as the client's methods. */
public final class Arguments {
    private Arguments() {}

    /** Turns an {@link IllegalArgumentException} thrown by the call into a {@link BadRequestException} signal. */
    public static <T> Publisher<T> checked(Supplier<? extends Publisher<T>> call) {
        try {
            return call.get();
        } catch (IllegalArgumentException invalid) {
            return Mono.error(
                    new BadRequestException(ErrorCode.BAD_ARGUMENTS, String.valueOf(invalid.getMessage()), invalid));
        }
    }
}
