package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.barrier.Barrier;
import reactor.core.publisher.Mono;

/** Processes that start together. */
public final class BarrierExamples {
    private BarrierExamples() {}

    /** Starts a shard once all three are ready. */
    public static Mono<Void> start(FluxkeeperClient client, Mono<Void> shard) {
        return Barrier.of("/barriers/shards", 3).pass(client).then(shard);
    }
}
