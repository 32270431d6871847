package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.task.Progress;
import io.fluxkeeper.client.recipe.task.TaskFailedException;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Tag("slow")
class TasksTest {
    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(1);

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    @Test
    void eachResultCountsOnceDespiteWorkerChurn() {
        FluxkeeperClient client = fluxkeeper.client();
        Tasks<Integer, Long> squares = Tasks.of("/runs/squares", Integer.class, Long.class);
        Mono<List<Progress>> progress = squares.progress(client).collectList().cache();
        progress.subscribe();
        Worker worker = Worker.named("w").concurrency(5);
        List<FluxkeeperClient> clients = List.of(client, fluxkeeper.client(), fluxkeeper.client());
        List<Mono<Void>> workers = clients.stream()
                .map(each -> squares.work(
                                each,
                                worker,
                                task -> Mono.delay(Duration.ofMillis(2)).thenReturn((long) task.input() * task.input()))
                        .cache())
                .toList();
        workers.forEach(Mono::subscribe);
        squares.submit(client, numbers(1_000)).block(SOON);
        Disposable leaves =
                squares.work(fluxkeeper.client(), worker, task -> Mono.never()).subscribe();
        Mono.delay(Duration.ofMillis(300)).subscribe(now -> leaves.dispose());

        assertThat(squares.results(client).reduce(Long::sum).block(SOON)).isEqualTo(332_833_500L);
        Mono.when(workers).block(SOON);
        assertThat(progress.block(SOON)).last().isEqualTo(new Progress(1_000, 1_000, 0));
        assertThat(squares.results(client).take(4).collectList().block(SOON)).containsExactly(0L, 1L, 4L, 9L);

        assertThatThrownBy(() -> squares.submit(client, numbers(3)).block(SOON))
                .isInstanceOf(NodeExistsException.class);
        squares.delete(client).block(SOON);
        assertThat(client.raw().exists("/runs/squares").block(SOON)).isNull();
    }

    @Test
    void retriesAndGivesUpAfterTheMaximumAttempts() {
        FluxkeeperClient client = fluxkeeper.client();
        Tasks<String, String> tasks =
                Tasks.of("/runs/failing", String.class, String.class).attempts(3);
        AtomicInteger tries = new AtomicInteger();
        tasks.submit(client, List.of("good", "shaky", "hopeless")).block(SOON);
        tasks.work(client, Worker.named("w"), task -> {
                    boolean fails = task.input().equals("hopeless") && tries.incrementAndGet() > 0
                            || task.input().equals("shaky") && task.failures() < 2;
                    return fails ? Mono.error(new IllegalStateException("no luck")) : Mono.just(task.input());
                })
                .block(SOON);

        assertThat(tries).hasValue(3);
        assertThat(tasks.progress(client).blockLast(SOON)).isEqualTo(new Progress(3, 2, 1));
        assertThatThrownBy(() -> tasks.results(client).blockLast(SOON))
                .isInstanceOf(TaskFailedException.class)
                .hasMessage("task 2 failed: java.lang.IllegalStateException: no luck");
    }

    @Test
    void oversizedResultFailsItsTaskButNotTheWorker() {
        FluxkeeperClient client = fluxkeeper.client();
        Tasks<Integer, String> tasks =
                Tasks.of("/runs/large", Integer.class, String.class).attempts(2);
        tasks.submit(client, List.of(1, 2_000_000, 3)).block(SOON);
        tasks.work(client, Worker.named("w"), task -> Mono.just("x".repeat(task.input())))
                .block(SOON);
        assertThat(tasks.progress(client).blockLast(SOON)).isEqualTo(new Progress(3, 2, 1));
        assertThatThrownBy(() -> tasks.results(client).blockLast(SOON))
                .isInstanceOf(TaskFailedException.class)
                .hasMessageContaining("task 1 failed: ")
                .hasMessageContaining("TOO_LARGE");
    }

    @Test
    void aResultWaitsForRoomInTheQuota() {
        FluxkeeperClient client = fluxkeeper.client();
        Tasks<Integer, String> tasks = Tasks.of("/runs/limited", Integer.class, String.class);
        tasks.submit(client, List.of(1_000)).block(SOON);
        QuotaLimits full = new QuotaLimits(null, null, null, 0L);
        await().atMost(SOON) // until the new ensemble supports quotas
                .until(() -> client.admin()
                        .setQuota("/runs/limited", QuotaLimits.NONE)
                        .thenReturn(true)
                        .onErrorReturn(BadRequestException.class, false)
                        .block(SOON));
        AtomicInteger tries = new AtomicInteger();
        Disposable working = tasks.work(client, Worker.named("w"), task -> {
                    tries.incrementAndGet();
                    return client.admin().setQuota("/runs/limited", full).thenReturn("x".repeat(task.input()));
                })
                .subscribe();
        await().until(() -> tries.get() == 1);
        Mono.delay(Duration.ofSeconds(1))
                .then(client.admin().deleteQuota("/runs/limited"))
                .block(SOON);

        assertThat(tasks.results(client).blockLast(SOON)).hasSize(1_000);
        assertThat(tries).hasValue(1);
        working.dispose();
    }

    @Test
    void workerWaitsForANewRunAfterItsRunIsDeleted() {
        FluxkeeperClient client = fluxkeeper.client();
        Tasks<Integer, Integer> tasks = Tasks.of("/runs/again", Integer.class, Integer.class);
        AtomicInteger begun = new AtomicInteger();
        Mono<Void> working = tasks.work(client, Worker.named("w"), task -> {
                    begun.incrementAndGet();
                    return task.input() == 0 ? Mono.never() : Mono.just(task.input());
                })
                .cache();
        Disposable worker = working.subscribe();
        tasks.submit(client, List.of(0)).block(SOON);
        await().until(() -> begun.get() == 1);
        tasks.delete(client).block(SOON);
        tasks.submit(client, List.of(4, 5)).block(SOON);
        assertThat(tasks.results(client).collectList().block(SOON)).containsExactly(4, 5);
        working.block(SOON);
        assertThat(worker.isDisposed()).isTrue();
    }

    @Test
    void inputsAndResultsHaveAnyTypeAndResultsMayBeMissing() {
        FluxkeeperClient client = fluxkeeper.client();
        Tasks<List<String>, Map<String, Integer>> tasks =
                Tasks.of("/runs/typed", new TypeReference<>() {}, new TypeReference<>() {});
        tasks.submit(client, List.of(List.of("a", "b"), List.of(), List.of("c")))
                .block(SOON);
        tasks.work(
                        client,
                        Worker.named("w"),
                        task -> Flux.fromIterable(task.input())
                                .collectMap(word -> word, String::length)
                                .filter(map -> !map.isEmpty()))
                .block(SOON);
        assertThat(tasks.results(client).collectList().block(SOON))
                .containsExactly(Map.of("a", 1, "b", 1), Map.of("c", 1));
    }

    @Test
    void misuseFailsWithAClearMessage() {
        FluxkeeperClient client = fluxkeeper.client();
        Tasks<String, String> tasks = Tasks.of("/runs/wrong", String.class, String.class);
        assertThatThrownBy(() -> tasks.submit(client, List.of()).block(SOON))
                .hasMessage("a batch of tasks must have 1..100000 tasks, not 0");
        assertThatThrownBy(() -> tasks.attempts(0))
                .hasMessage("the number of attempts per task must be 1 or more, not 0");
    }
}
