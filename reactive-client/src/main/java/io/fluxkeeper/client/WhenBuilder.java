package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Does one thing if all conditions are true, otherwise another, in one transaction; see {@link FluxkeeperClient#when}.
 * Not thread-safe.
 */
public final class WhenBuilder {
    private final FluxkeeperClient client;
    private final List<Condition> conditions;
    private List<Operation> then = List.of();
    private List<Operation> otherwise = List.of();
    private @Nullable IllegalArgumentException wrong;

    WhenBuilder(FluxkeeperClient client, List<Condition> conditions) {
        this.client = client;
        this.conditions = conditions;
    }

    /** What to do if all conditions are true; by default, nothing. @param adds is called at once, to add the operations */
    public WhenBuilder then(Consumer<MultiBuilder> adds) {
        return then(collected(adds));
    }

    /** Likewise, with operations that were made before. */
    public WhenBuilder then(List<Operation> operations) {
        then = List.copyOf(operations);
        return this;
    }

    /** What to do if any condition is not true; by default, nothing. @param adds is called at once, to add the operations */
    public WhenBuilder otherwise(Consumer<MultiBuilder> adds) {
        return otherwise(collected(adds));
    }

    /** Likewise, with operations that were made before. */
    public WhenBuilder otherwise(List<Operation> operations) {
        otherwise = List.copyOf(operations);
        return this;
    }

    /** Checks the conditions and applies all operations of one list, or none. Cold. */
    public Mono<Outcome> run() {
        return commit().map(chosen -> new Outcome(chosen.zxid(), chosen.held(), chosen.results()));
    }

    /** Like {@link #run}, with the service's whole reply, which has a result for each operation. */
    public Mono<ServerReply.Chosen> commit() {
        return wrong != null
                ? Mono.error(FluxkeeperClient.badArguments(wrong))
                : client.when(conditions, then, otherwise);
    }

    private List<Operation> collected(Consumer<MultiBuilder> adds) {
        MultiBuilder multi = client.multi();
        adds.accept(multi);
        wrong = wrong == null ? multi.wrong() : wrong;
        return multi.operations();
    }
}
