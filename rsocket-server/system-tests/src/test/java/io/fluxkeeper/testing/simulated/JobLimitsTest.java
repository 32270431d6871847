package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.QUEUE;
import static io.fluxkeeper.testing.simulated.Jobs.RUN;
import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.fill;
import static io.fluxkeeper.testing.simulated.Jobs.limit;
import static io.fluxkeeper.testing.simulated.Jobs.numbers;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.task.Progress;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.core.znode.QuotaLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** At a limit, queues, tasks and partitions make progress or fail. */
class JobLimitsTest {
    @ParameterizedTest
    @CsvSource({"256,100,a", "256,96,a", "256,264,a", "256,120,none"})
    void partitionsRunUnderASmallQuotaAndKeepTheirFences(int count, int quota, String limitedFrom) {
        simulate((ensemble, client) -> {
            OwnerChecks owners = new OwnerChecks(ensemble);
            Map<String, SimulatedProcess> workers = new TreeMap<>();
            Map<Integer, Fence> fences = new TreeMap<>();
            Partitions parts = Partitions.of("/parts", count);
            for (String name : List.of("a", "b", "c")) {
                if (name.equals(limitedFrom)) {
                    ensemble.await(limit(client, "/parts", quota));
                }
                workers.put(
                        name,
                        ensemble.start(
                                name,
                                own -> parts.work(own, Worker.named(name), part -> {
                                    fences.put(part.partition(), part.fence());
                                    return owners.hold(
                                            own,
                                            workers.get(name).loop(),
                                            "partition " + part.partition(),
                                            OwnerChecks.WHOLE,
                                            part.fence(),
                                            Mono.never());
                                })));
                ensemble.runFor(ofSeconds(5));

                assertThat(owners.weightOn("partition")).isEqualTo(count * OwnerChecks.WHOLE);
                assertThat(ensemble.await(parts.shares(client).next()))
                        .hasSize(workers.size())
                        .allMatch(share -> share.partitions().size() >= count / workers.size());
            }
            ensemble.await(limit(client, "/parts", quota));
            workers.get("a").kill();
            ensemble.runFor(ofSeconds(10));

            ensemble.await(Flux.fromIterable(fences.values())
                    .flatMap(fence -> client.raw().multi(fence.checks()))
                    .then());
            owners.verify();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void partitionsWithoutAnyRoomFail(int quota) {
        simulate((ensemble, client) -> {
            ensemble.await(limit(client, "/parts", quota));

            assertThatThrownBy(() -> ensemble.await(
                            Partitions.of("/parts", 4).join(client, WORKER).then()))
                    .hasMessageContaining("QUOTA_EXCEEDED");
        });
    }

    @Test
    void aRunWithoutRoomForItsTasksFails() {
        simulate((ensemble, client) -> {
            ensemble.await(RUN.submit(client, numbers(50)).then(limit(client, "/run", 120)));

            assertThatThrownBy(() -> ensemble.await(RUN.work(client, WORKER, task -> Mono.just(1))))
                    .hasMessageContaining("QUOTA_EXCEEDED");
        });
    }

    @Test
    void aResultThatDoesNotFitHoldsUpNoOtherTaskAndCostsNoAttempt() {
        simulate((ensemble, client) -> {
            Tasks<Integer, String> run =
                    Tasks.of("/run", Integer.class, String.class).attempts(1);
            ensemble.await(run.submit(client, List.of(10_000, 1))
                    .then(client.admin().setQuota("/run", new QuotaLimits(null, null, null, 5_000L))));

            run.work(client, WORKER.concurrency(1), task -> Mono.just("x".repeat(task.input())))
                    .subscribe();
            ensemble.runFor(ofSeconds(100));
            assertThat(ensemble.await(run.progress(client).next())).isEqualTo(new Progress(2, 1, 0));

            ensemble.await(client.admin().deleteQuota("/run"));

            assertThat(ensemble.await(run.results(client).count())).isEqualTo(2);
        });
    }

    @Test
    void addedConsumersHelpAtAFullQuota() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 3).then(limit(client, "/queue", 7)));
            List<Integer> started = new ArrayList<>();

            numbers(5)
                    .forEach(name -> ensemble.start(
                            "c" + name,
                            own -> QUEUE.consume(own, 1, n -> Mono.never().doFirst(() -> started.add(n)))));
            ensemble.runFor(ofSeconds(5));

            assertThat(started).hasSize(3);
            assertThat(ensemble.await(client.at("/queue/consumers").childNames().count()))
                    .isEqualTo(3);
        });
    }
}
