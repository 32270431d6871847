package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperConnection;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.queue.Delivery;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.znode.CreateMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Counts the lines of files in worker processes. Arguments: ADDRESSES (submit FILE... | work | failed | retry) */
public final class LineCounts {
    static final SharedQueue<String> JOBS = SharedQueue.of("/queues/files", String.class)
            .attempts(3)
            .retryDelay(Duration.ofMillis(250))
            .timeLimit(Duration.ofMinutes(1));

    /** The work on one file. It may block, and fails by throwing an exception. */
    interface Job {
        String run(String file) throws Exception;
    }

    private LineCounts() {}

    public static void main(String[] args) {
        try (FluxkeeperConnection connection =
                FluxkeeperClient.builder().addresses(args[0]).closeOnExit().open()) {
            FluxkeeperClient client = connection.client();
            Flux<String> output = switch (args[1]) {
                case "submit" -> submit(client, List.of(args).subList(2, args.length));
                case "work" -> work(client, LineCounts::countLines);
                case "failed" -> JOBS.failed(client).map(job -> job.text() + " failed: " + job.reason());
                case "retry" ->
                    JOBS.retryFailed(client).map(count -> "Requeued " + count).flux();
                default -> throw new IllegalArgumentException("Use submit, work, failed or retry");
            };
            output.toIterable(1).forEach(System.out::println); // prints on this thread, not on the event loop
        }
    }

    static Flux<String> submit(FluxkeeperClient client, List<String> files) {
        return Flux.fromIterable(files).concatMap(file -> JOBS.put(client, file).thenReturn("Submitted " + file));
    }

    /** Works on two jobs at a time until it is cancelled, and emits each result once it is stored. */
    static Flux<String> work(FluxkeeperClient client, Job job) {
        return client.at("/results")
                .create("", spec -> spec.orGet())
                .thenMany(JOBS.process(client, 2, delivery -> attempt(delivery, job)));
    }

    private static Mono<String> attempt(Delivery<String> delivery, Job job) {
        return Work.blocking(() -> {
            String result = job.run(delivery.value());
            // One transaction stores the result and removes the job, so a job never has two results.
            delivery.onCommit(multi -> multi.create("/results/job-", result, CreateMode.PERSISTENT_SEQUENTIAL));
            return result;
        });
    }

    static String countLines(String file) throws Exception {
        try (Stream<String> lines = Files.lines(Path.of(file))) {
            return file + " has " + lines.count() + " lines";
        }
    }
}
