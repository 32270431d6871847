package io.fluxkeeper.samples.wordcount;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.task.Tasks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A worker process that counts words. It may be killed at any moment. */
final class CountingWorker {
    /** The text that a worker prints once it is connected. */
    static final String READY = " counts";

    /** An artificial delay. The files are so small that counting would otherwise be too fast to watch. */
    private static final Duration PACE = Duration.ofMillis(150);

    private static final Duration SESSION = Duration.ofSeconds(2);

    private CountingWorker() {}

    /**
     * Returns the word-count tasks. Each task takes a file name and produces that file's word counts. All processes
     * that use the same znode path share these tasks.
     */
    static Tasks<String, Map<String, Long>> tasks() {
        return Tasks.of("/word-count", new TypeReference<>() {}, new TypeReference<>() {});
    }

    /**
     * Runs a worker.
     *
     * @param args the worker's name, then the addresses of the peers
     */
    public static void main(String[] args) {
        Mono<FluxkeeperClient> connecting = FluxkeeperClient.builder()
                .addresses(args[1])
                .sessionTimeout(SESSION)
                .connect()
                .doOnNext(connected -> System.out.println(args[0] + READY));
        Worker worker = Worker.named(args[0]).concurrency(2).grace(SESSION);
        Flux.usingWhen(
                        connecting,
                        client -> tasks().work(client, worker, task -> count(Path.of(task.input()))),
                        FluxkeeperClient::close)
                .blockLast();
        System.exit(0);
    }

    private static Mono<Map<String, Long>> count(Path file) {
        return Work.blocking(() -> countWords(file)).delaySubscription(PACE);
    }

    private static Map<String, Long> countWords(Path file) throws IOException {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.flatMap(line -> Stream.of(line.split(" ")))
                    .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        }
    }
}
