package io.fluxkeeper.client;

import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Builds a conditional (if/then/else) transaction; see {@link FluxkeeperClient#when}. Not thread-safe. */
public final class WhenBuilder {
    private final FluxkeeperClient client;
    private final List<Condition> conditions;
    private List<Operation> then = List.of();
    private List<Operation> otherwise = List.of();
    private @Nullable IllegalArgumentException validationError;

    WhenBuilder(FluxkeeperClient client, List<Condition> conditions) {
        this.client = client;
        this.conditions = conditions;
    }

    /**
     * Sets the operations to apply if all conditions hold; none by default.
     *
     * @param adds called immediately to add the operations
     */
    public WhenBuilder then(Consumer<MultiBuilder> adds) {
        return then(collected(adds));
    }

    /** Like {@link #then(Consumer)}, with a list of operations. */
    public WhenBuilder then(List<Operation> operations) {
        then = List.copyOf(operations);
        return this;
    }

    /**
     * Sets the operations to apply if any condition fails; none by default.
     *
     * @param adds called immediately to add the operations
     */
    public WhenBuilder otherwise(Consumer<MultiBuilder> adds) {
        return otherwise(collected(adds));
    }

    /** Like {@link #otherwise(Consumer)}, with a list of operations. */
    public WhenBuilder otherwise(List<Operation> operations) {
        otherwise = List.copyOf(operations);
        return this;
    }

    /**
     * Evaluates the conditions and applies the chosen branch atomically. Nothing is sent until the result is subscribed
     * to.
     */
    public Mono<Outcome> run() {
        return validationError != null
                ? Mono.error(ErrorResponses.badArguments(validationError))
                : client.raw()
                        .when(conditions, then, otherwise)
                        .map(chosen -> new Outcome(chosen.zxid(), chosen.held(), chosen.results()));
    }

    private List<Operation> collected(Consumer<MultiBuilder> adds) {
        MultiBuilder multi = client.multi();
        adds.accept(multi);
        validationError = validationError == null ? multi.validationError() : validationError;
        return multi.operations();
    }
}
