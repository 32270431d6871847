package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.SinglePeerEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A shutdown hook closes the client in an orderly way, even if a job has called {@code System.exit}. */
@Tag("slow")
class ExitingJobIT {
    private static final SharedQueue<String> QUEUE =
            SharedQueue.of("/queue", String.class).attempts(3);
    private static final int EXIT_CODE = 42;

    @AutoClose
    private static final SinglePeerEnsemble SCENE = new SinglePeerEnsemble();

    /** Runs a healthy job that never ends, and one that exits. */
    public static final class Application {
        private Application() {}

        public static void main(String[] args) {
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(args[0])
                    .closeOnExit()
                    .connect()
                    .block();
            Callable<String> exit = () -> {
                System.exit(EXIT_CODE);
                return "";
            };
            Mono<String> bad = args[1].equals("blocking")
                    ? Work.blocking(exit)
                    : Mono.fromCallable(exit)
                            .subscribeOn(args[1].equals("timer") ? Schedulers.parallel() : Schedulers.boundedElastic());
            QUEUE.consume(client, 2, job -> job.equals("bad") ? bad : Mono.never())
                    .blockLast();
        }
    }

    @Test
    void onlyTheJobThatExitsIsSetAside() {
        FluxkeeperClient client = SCENE.lastingClient(Duration.ofSeconds(20));
        QUEUE.put(client, "healthy").then(QUEUE.put(client, "bad")).block();
        for (String thread : List.of("timer", "blocking", "elastic")) {
            ChildProcess.Result result = Launcher.java("-Dreactor.schedulers.defaultPoolSize=1")
                    .main(Application.class, SCENE.server().clientAddress(), thread)
                    .run(SOON);
            assertThat(result.code()).as(result.output()).isEqualTo(EXIT_CODE);
            if (thread.equals("timer")) { // skips three crashes, each of which would take a JVM
                String bad = client.at("/queue/ready").childNames().blockLast();
                client.at("/queue/starts/" + bad).put("4 0 SHARED").block();
            }
        }

        Queue<String> started = new ConcurrentLinkedQueue<>();
        Disposable consumer =
                QUEUE.consume(client, 2, job -> Mono.just(started.add(job))).subscribe();
        await().atMost(SOON).until(() -> QUEUE.size(client).block() == 0);
        consumer.dispose();

        assertThat(started).containsExactly("healthy");
        assertThat(QUEUE.failed(client).single().block().reason()).contains("started 6 times");
    }
}
