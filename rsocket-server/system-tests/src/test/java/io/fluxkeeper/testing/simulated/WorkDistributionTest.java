package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Progress;
import io.fluxkeeper.client.recipe.task.TaskFailedException;
import io.fluxkeeper.client.recipe.task.Tasks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** How queues and tasks share work among failing, hanging and joining workers, with and without the service's operations. */
@Tag("slow")
class WorkDistributionTest {
    private static final Tasks<Integer, Integer> RUN = Tasks.of("/run", Integer.class, Integer.class);
    private static final SharedQueue<Integer> QUEUE = SharedQueue.of("/queue", Integer.class);

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    private static void simulate(Simulation.Scenario scenario) {
        Simulation.peers(3).seed(1).run(scenario);
    }

    @Test
    void theFenceOfAFailedAttemptIsRejectedDuringTheNextOne() {
        simulate(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(client.at("/value").put("none").then(RUN.submit(client, numbers(1))));
            List<Fence> fences = new ArrayList<>();
            ensemble.start(
                    "a",
                    worker -> RUN.work(worker, Worker.named("a"), task -> {
                        fences.add(task.fence());
                        return task.failures() == 0 ? Mono.error(new IllegalStateException()) : Mono.never();
                    }));
            ensemble.runUntil(() -> fences.size() == 2);

            ensemble.await(fences.get(1).run(multi -> multi.set("/value", "new")));
            assertThatThrownBy(() -> ensemble.await(fences.get(0).run(multi -> multi.set("/value", "old"))))
                    .isInstanceOf(LeaseLostException.class);
            assertThat(ensemble.await(client.at("/value").get()).text()).isEqualTo("new");
            assertThat(fences.get(1).number()).isGreaterThan(fences.get(0).number());
        });
    }

    @Test
    void eachGoodElementStartsOnceBesideFailingOnes() {
        simulate(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(
                    Flux.range(0, 100).concatMap(n -> QUEUE.put(client, n)).then());
            List<Integer> started = new ArrayList<>();
            List<Integer> emitted = new ArrayList<>();
            for (String name : List.of("a", "b", "c")) {
                ensemble.start(
                        name,
                        consumer -> QUEUE.consume(
                                        consumer,
                                        4,
                                        n -> n % 10 == 0
                                                ? Mono.<Integer>error(new IllegalStateException())
                                                : Mono.delay(ofMillis(300))
                                                        .doFirst(() -> started.add(n))
                                                        .thenReturn(n))
                                .retry()
                                .doOnNext(emitted::add));
            }
            ensemble.runFor(ofSeconds(120));

            assertThat(started).hasSize(90).doesNotHaveDuplicates().containsExactlyInAnyOrderElementsOf(emitted);
            assertThat(ensemble.await(QUEUE.failed(client).count())).isEqualTo(10);
        });
    }

    @Test
    void aFailureBesideHangingWorkNeitherCancelsItNorStopsTheConsumer() {
        simulate(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(
                    Flux.range(0, 20).concatMap(n -> QUEUE.put(client, n)).then());
            List<Integer> started = new ArrayList<>();
            ensemble.start(
                    "a",
                    consumer -> QUEUE.attempts(1)
                            .consume(consumer, 2, n -> {
                                started.add(n);
                                return n == 0
                                        ? Mono.never()
                                        : Mono.delay(ofMillis(100)).map(late -> 1 / (n - 1));
                            })
                            .retry());
            ensemble.runFor(ofSeconds(30));

            assertThat(started).containsExactlyInAnyOrderElementsOf(numbers(20));
        });
    }

    @Test
    void concurrentPutsToANewQueueKeepTheirOrder() {
        Simulation.peers(3).seeds(5).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(Flux.range(0, 50)
                    .delayElements(ofMillis(1))
                    .flatMap(n -> QUEUE.put(client, n))
                    .then());

            assertThat(ensemble.await(
                            QUEUE.consume(client, 1, Mono::just).take(50).collectList()))
                    .isEqualTo(numbers(50));
        });
    }

    @ParameterizedTest
    @CsvSource({"200,20", "12,40000"})
    void aBrokenWorkerFailsNoTaskForGood(int tasks, int workMillis) {
        simulate(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.start(
                    "broken",
                    worker -> RUN.work(
                            worker, Worker.named("broken"), task -> Mono.error(new IllegalStateException("no disk"))));
            for (String name : List.of("a", "b", "c")) {
                ensemble.start(
                        name,
                        worker -> RUN.work(
                                worker,
                                Worker.named(name).concurrency(2),
                                task -> Mono.delay(ofMillis(workMillis)).thenReturn(task.input())));
            }
            ensemble.await(RUN.submit(client, numbers(tasks)));

            assertThat(ensemble.await(RUN.results(client).collectList())).isEqualTo(numbers(tasks));
        });
    }

    @Test
    void goodResultsPrecedeTheFailure() {
        simulate(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(RUN.submit(client, numbers(4))
                    .then(RUN.work(client, Worker.named("a"), task -> Mono.just(6 / task.input()))));

            assertThat(ensemble.await(RUN.results(client)
                            .onErrorReturn(TaskFailedException.class, -1)
                            .collectList()))
                    .containsExactly(6, 3, 2, -1);
        });
    }

    @Test
    void aHangingTaskHoldsUpNoOther() {
        simulate(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            for (String name : List.of("a", "b")) {
                ensemble.start(
                        name,
                        worker -> RUN.work(
                                worker,
                                Worker.named(name).concurrency(1),
                                task -> task.input() == 30 ? Mono.never() : Mono.just(task.input())));
            }
            ensemble.await(RUN.submit(client, numbers(200)));
            ensemble.runFor(ofSeconds(60));

            assertThat(ensemble.await(RUN.progress(client).next())).isEqualTo(new Progress(200, 199, 0));
        });
    }

    @Test
    void joiningWorkersRestartNothingAndEachRunsFewTasks() {
        simulate(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(RUN.submit(client, numbers(400)));
            List<Integer> runningAtStart = new ArrayList<>();
            for (String name : List.of("a", "b", "c", "d")) {
                AtomicInteger running = new AtomicInteger();
                ensemble.start(
                        name,
                        worker -> RUN.work(worker, Worker.named(name), task -> {
                            runningAtStart.add(running.incrementAndGet());
                            return Mono.delay(ofSeconds(1)).map(done -> running.decrementAndGet());
                        }));
                ensemble.runFor(ofMillis(500));
            }

            assertThat(ensemble.await(RUN.results(client).count())).isEqualTo(400);
            assertThat(runningAtStart.size()).isEqualTo(400);
            assertThat(Collections.max(runningAtStart)).isEqualTo(8);
        });
    }
}
