package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import java.util.function.Function;
import reactor.core.publisher.Flux;

/** A web crawler on several machines. */
public final class PartitionExamples {
    private PartitionExamples() {}

    /** Crawls this machine's share of 64 parts of the web. */
    public static Flux<String> crawl(FluxkeeperClient client, String host, Function<Integer, Flux<String>> part) {
        return Partitions.of("/crawler", 64)
                .work(client, Worker.named(host), holding -> part.apply(holding.partition()));
    }
}
