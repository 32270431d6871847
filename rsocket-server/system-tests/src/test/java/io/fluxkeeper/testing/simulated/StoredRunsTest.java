package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.RUN;
import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.task.Progress;
import io.fluxkeeper.client.recipe.task.TaskOutcome;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/** Runs that workers of 0.4.0 have begun on their pages, without a queue. */
class StoredRunsTest {
    /** Of six tasks on two pages, 0 and 3 are done, 1 has failed permanently, 2 has failed once, and 4 was interrupted. */
    private static final List<Map.Entry<String, String>> HALF_FINISHED = List.of(
            Map.entry("/run/inputs-a/0", "[0,1,2]"),
            Map.entry("/run/inputs-a/1", "[3,4,5]"),
            Map.entry(
                    "/run/states/0",
                    "{\"done\":[0],\"failed\":{\"1\":\"no disk\"},\"failures\":{\"2\":1},\"begun\":{}}"),
            Map.entry("/run/states/1", "{\"done\":[3],\"failed\":{},\"failures\":{},\"begun\":{\"4\":1}}"),
            Map.entry("/run/results/0", "-10"),
            Map.entry("/run/results/3", "-13"),
            Map.entry("/run/plan", "{\"tasks\":6,\"pages\":2,\"attempts\":3,\"submission\":\"a\"}"),
            Map.entry("/run/pages/workers", "{\"partitions\":2}"),
            Map.entry("/commits", ""));

    private static void storeHalfFinishedRun(SimulatedEnsemble ensemble, FluxkeeperClient client) {
        HALF_FINISHED.forEach(znode -> ensemble.await(client.at(znode.getKey()).put(znode.getValue())));
    }

    private final Set<Integer> started = new HashSet<>();

    private Mono<Void> work(FluxkeeperClient client) {
        return RUN.work(client, WORKER.concurrency(1), task -> {
            started.add(task.number());
            task.onCommit(multi -> multi.create("/commits/", task.number(), CreateMode.PERSISTENT_SEQUENTIAL));
            return Mono.delay(ofMillis(500)).thenReturn(10 + task.input());
        });
    }

    private static List<Integer> commits(SimulatedEnsemble ensemble, FluxkeeperClient client) {
        return ensemble.await(client.at("/commits")
                .children()
                .map(znode -> client.decode(znode, Integer.class))
                .collectList());
    }

    @Test
    void aHalfFinishedRunGetsEachResultOnceDespiteFaults() {
        Simulation.peers(3).seeds(5).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            storeHalfFinishedRun(ensemble, client);
            ensemble.start("a", this::work);
            ensemble.start("b", this::work);
            ensemble.troubleFor(ofSeconds(5));

            assertThat(ensemble.await(RUN.outcomes(client).collectList()))
                    .containsExactly(
                            new TaskOutcome<>(0, -10, null),
                            new TaskOutcome<>(1, null, "no disk"),
                            new TaskOutcome<>(2, 12, null),
                            new TaskOutcome<>(3, -13, null),
                            new TaskOutcome<>(4, 14, null),
                            new TaskOutcome<>(5, 15, null));
            assertThat(started).containsExactlyInAnyOrder(2, 4, 5);
            assertThat(commits(ensemble, client)).containsExactlyInAnyOrder(2, 4, 5);
        });
    }

    @Test
    void failuresAreCarriedOverAndCanBeRetried() {
        simulate((ensemble, client) -> {
            storeHalfFinishedRun(ensemble, client);
            assertThat(ensemble.await(RUN.progress(client).next())).isEqualTo(new Progress(6, 2, 1));

            assertThat(ensemble.await(RUN.retryFailed(client))).isOne();
            ensemble.await(RUN.work(client, WORKER, task -> Mono.just(task.failures())));

            assertThat(ensemble.await(RUN.results(client).collectList())).containsExactly(-10, 0, 1, -13, 0, 0);
        });
    }

    @Test
    void aWorkerThatStillHoldsAPageCannotCommit() {
        simulate((ensemble, client) -> {
            storeHalfFinishedRun(ensemble, client);
            List<Fence> fences = new ArrayList<>();
            ensemble.start(
                    "old",
                    own -> Partitions.of("/run/pages", 2)
                            .work(own, WORKER, page -> Mono.never().doFirst(() -> fences.add(page.fence()))));
            ensemble.runUntil(() -> fences.size() == 2);
            List<Fence> held = List.copyOf(fences);

            ensemble.await(work(client));

            assertThat(held)
                    .allSatisfy(fence -> assertThatThrownBy(
                                    () -> ensemble.await(fence.run(multi -> multi.set("/run/states/0", "late"))))
                            .isInstanceOf(LeaseLostException.class));
            assertThat(commits(ensemble, client)).containsExactlyInAnyOrder(2, 4, 5);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "/run, " + (Acl.ALL & ~Acl.DELETE),
        "/run, " + (Acl.ALL & ~Acl.CREATE),
        "/run/plan, " + (Acl.ALL & ~Acl.WRITE)
    })
    void anAclThatForbidsTheMoveFailsTheWorkerAndChangesNothing(String path, int permissions) {
        simulate((ensemble, client) -> {
            storeHalfFinishedRun(ensemble, client);
            ensemble.await(client.at(path).setAcl(List.of(new Acl(permissions, Identity.ANYONE))));

            assertThatThrownBy(() -> ensemble.await(work(client)))
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NO_AUTH));

            ensemble.await(client.at(path).setAcl(List.of(Acl.OPEN)).then(work(client)));
            assertThat(commits(ensemble, client)).containsExactlyInAnyOrder(2, 4, 5);
        });
    }
}
