package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.task.Tasks;
import java.util.List;
import reactor.core.publisher.Mono;

/** A run whose tasks any number of machines share. */
public final class TaskExamples {
    private TaskExamples() {}

    /** Counts the letters of all words. */
    public static Mono<Integer> letters(FluxkeeperClient client, List<String> words) {
        Tasks<String, Integer> lengths = Tasks.of("/runs/letters", String.class, Integer.class);
        return lengths.submit(client, words)
                .then(lengths.work(
                        client,
                        Worker.named("host-7"),
                        task -> Mono.just(task.input().length())))
                .then(lengths.results(client).reduce(0, Integer::sum));
    }
}
