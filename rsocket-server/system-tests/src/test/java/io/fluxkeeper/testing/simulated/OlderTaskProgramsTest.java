package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.RUN;
import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.logOf;
import static io.fluxkeeper.testing.simulated.Jobs.numbers;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.support.PageState;
import io.fluxkeeper.client.recipe.task.Progress;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Programs and workers that were written for 0.4.0. */
class OlderTaskProgramsTest {
    /** Submits three tasks as 0.4.0 does. */
    private static Mono<?> submitByPage(FluxkeeperClient client) {
        return Flux.range(0, 3)
                .concatMap(page -> client.at("/run/inputs-a/" + page)
                        .put(List.of(page))
                        .then(client.at("/run/states/" + page).put(PageState.JSON.write(PageState.NEW))))
                .then(client.at("/run/results").put(null))
                .then(client.at("/run/plan").put("{\"tasks\":3,\"pages\":3,\"attempts\":3,\"submission\":\"a\"}"));
    }

    @ParameterizedTest
    @CsvSource({"false,32,1", "true,32,1", "false,8,0", "true,8,0"})
    void aDefaultWorkerRunsEightSlowTasksAndWarnsOnceIfOthersWait(boolean onPages, int tasks, int warnings) {
        List<String> log = logOf(
                Tasks.class,
                () -> simulate((ensemble, client) -> {
                    AtomicInteger started = new AtomicInteger();
                    ensemble.await(RUN.submit(client, numbers(tasks)));
                    if (onPages) {
                        ensemble.await(client.at("/run/pages").put(null));
                    }

                    RUN.work(client, WORKER, task -> Mono.<Integer>never().doFirst(started::incrementAndGet))
                            .subscribe();
                    ensemble.runFor(ofSeconds(90));

                    assertThat(started).hasValue(8);
                }));

        assertThat(log).hasSize(warnings).allMatch(line -> line.contains("Worker.concurrency"));
    }

    @Test
    void aBusyWorkerThatFinishesTasksDoesNotWarn() {
        assertThat(logOf(
                        Tasks.class,
                        () -> simulate((ensemble, client) -> ensemble.await(RUN.submit(client, numbers(64))
                                .then(RUN.work(
                                        client,
                                        WORKER,
                                        task -> Mono.delay(ofSeconds(5)).thenReturn(1)))))))
                .isEmpty();
    }

    @Test
    void aWorkerSharesThePagesWithAnOlderOne() {
        simulate((ensemble, client) -> {
            ensemble.await(RUN.submit(client, numbers(4)));
            SimulatedProcess older = ensemble.start(
                    "older", own -> Partitions.of("/run/pages", 4).work(own, WORKER, page -> Mono.never()));
            ensemble.runFor(ofSeconds(1));

            SimulatedProcess newer =
                    ensemble.start("newer", own -> RUN.work(own, WORKER, task -> Mono.just(task.input())));
            ensemble.runFor(ofSeconds(5));

            assertThat(ensemble.await(RUN.progress(client).next()).done()).isEqualTo(2);
            older.kill();
            ensemble.runUntil(newer::isDone);
            assertThat(ensemble.await(RUN.results(client).collectList())).isEqualTo(numbers(4));
        });
    }

    @Test
    void anOlderRunStaysOnItsPagesWithAllOptions() {
        simulate((ensemble, client) -> {
            ensemble.await(submitByPage(client));
            List<Fence> fences = new ArrayList<>();
            ensemble.await(RUN.timeLimit(ofSeconds(1)).work(client, WORKER, task -> {
                task.onCommit(multi -> multi.create(
                        task.input() == 2 ? "/missing/parent" : "/done" + task.failures(),
                        null,
                        CreateMode.PERSISTENT));
                if (task.input() != 1) {
                    return task.input() == 0 ? Mono.never() : Mono.just(2);
                }
                fences.add(task.fence());
                // This succeeds only once the first attempt's fence is rejected.
                return fences.get(0)
                        .run(multi -> multi)
                        .then(Mono.<Integer>error(new IllegalStateException()))
                        .onErrorReturn(LeaseLostException.class, 1);
            }));

            assertThat(ensemble.await(client.at("/run/plan").text())).endsWith("\"a\"}");
            assertThat(ensemble.await(RUN.outcomes(client).collectList()))
                    .asString()
                    .containsSubsequence("time limit", "result=1", "NO_NODE");
            assertThat(ensemble.await(client.at("/").childNames().collectList()))
                    .contains("done1")
                    .doesNotContain("done0");
        });
    }

    @Test
    void aWorkerOnPagesRunsReopenedTasksAndDrains() {
        simulate((ensemble, client) -> {
            ensemble.await(submitByPage(client));
            AtomicBoolean repaired = new AtomicBoolean();
            SimulatedProcess worker = ensemble.start(
                    "a",
                    own -> RUN.work(
                            own,
                            WORKER.drainWhen(Mono.delay(ofSeconds(30))),
                            task -> task.input() == 0
                                    ? Mono.never()
                                    : own.at("/run").get().map(read -> {
                                        if (!repaired.get()) {
                                            throw new NoClassDefFoundError("Invoice");
                                        }
                                        return 1;
                                    })));
            ensemble.await(RUN.progress(client).filter(now -> now.failed() == 2).next());

            repaired.set(true);
            ensemble.await(RUN.retryFailed(client));
            ensemble.runUntil(worker::isDone);

            assertThat(ensemble.await(RUN.progress(client).next())).isEqualTo(new Progress(3, 2, 0));
        });
    }

    @Test
    void aShutdownUsesUpNoAttemptsOfTasksOnPages() {
        simulate((ensemble, client) -> {
            ensemble.await(submitByPage(client));
            FluxkeeperClient own = ensemble.client();
            ClientInternals.shutdown(own).begin();
            RUN.work(own, WORKER, task -> Mono.error(new IllegalStateException("the pool is closed")))
                    .onErrorComplete()
                    .subscribe();
            ensemble.runFor(ofSeconds(10));
            ensemble.await(own.close());

            ensemble.await(RUN.work(client, WORKER, task -> Mono.just(task.failures())));

            assertThat(ensemble.await(RUN.results(client).collectList())).containsExactly(0, 0, 0);
        });
    }

    @Test
    void tasksOnPagesCommitOnceDespiteFaults() {
        Simulation.peers(3).seeds(3).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(RUN.submit(client, numbers(30))
                    .then(client.at("/run/pages").put(null))
                    .then(client.at("/done").put(null)));
            for (String name : List.of("a", "b")) {
                ensemble.start(
                        name,
                        own -> RUN.work(own, WORKER.concurrency(1), task -> {
                            task.onCommit(multi -> multi.create("/done/", null, CreateMode.PERSISTENT_SEQUENTIAL));
                            return Mono.delay(ofMillis(500)).thenReturn(task.input());
                        }));
            }
            ensemble.troubleFor(ofSeconds(10));

            assertThat(ensemble.await(RUN.results(client).collectList())).isEqualTo(numbers(30));
            assertThat(ensemble.await(client.at("/done").childNames().count())).isEqualTo(30);
        });
    }
}
