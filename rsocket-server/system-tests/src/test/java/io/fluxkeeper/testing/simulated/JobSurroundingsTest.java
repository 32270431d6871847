package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.QUEUE;
import static io.fluxkeeper.testing.simulated.Jobs.RUN;
import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.fill;
import static io.fluxkeeper.testing.simulated.Jobs.numbers;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.support.RecipeMeters;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Queues, tasks and partitions beside ACLs, transactions and metrics. */
class JobSurroundingsTest {
    @Test
    void everythingBelowAClosedPathIsClosed() {
        simulate((ensemble, client) -> {
            FluxkeeperClient owner = ensemble.start(
                            "owner", options -> options.authenticate("digest", "a:b"), own -> Mono.never())
                    .client();
            List<Acl> closed = List.of(new Acl(Acl.READ | Acl.CREATE | Acl.DELETE, new Identity("auth", "")));
            ensemble.await(Flux.just("/queue", "/run", "/parts")
                    .concatMap(path -> owner.at(path).create(0, spec -> spec.acl(closed)))
                    .then());
            Set<ZnodePath> created = new TreeSet<>();
            List<ZnodePath> seen = new ArrayList<>();
            Flux<Integer> failing = QUEUE.attempts(2)
                    .process(
                            owner,
                            2,
                            taken -> taken.value() == 0
                                    ? Mono.<Integer>never()
                                    : Mono.error(new IllegalStateException()));

            ensemble.await(fill(owner, 3)
                    .then(QUEUE.put(owner, 9, 1, ofMinutes(9)))
                    .thenMany(failing.take(ofSeconds(5)))
                    .then(QUEUE.retryFailed(owner)));
            QUEUE.consume(owner, 1, n -> Mono.never()).subscribe();
            ensemble.await(RUN.submit(owner, numbers(3))
                    .then(RUN.work(owner, WORKER, task -> Mono.just(1 / task.input()))));
            Partitions.of("/parts", 2).join(owner, WORKER).subscribe();
            ensemble.runFor(ofSeconds(1));
            ensemble.await(Flux.just("/queue", "/run", "/parts")
                    .concatMap(path -> owner.at(path).subtree())
                    .map(Znode::path)
                    .doOnNext(created::add)
                    .concatMap(path -> client.raw()
                            .get(path.value())
                            .onErrorComplete(RefusedException.class)
                            .doOnNext(read -> seen.add(path)))
                    .then());

            assertThat(seen).isEmpty();
            assertThat(created)
                    .asString()
                    .contains(
                            "/queue/ready/",
                            "/queue/later/",
                            "/queue/starts/",
                            "/run/results/",
                            "/reason",
                            "/parts/grants/");
        });
    }

    @Test
    void aJobQueuesItsSuccessorOnlyWhenItCommits() {
        simulate((ensemble, _) -> {
            FluxkeeperClient client = ensemble.start("a", options -> options.root("/app"), own -> Mono.never())
                    .client();
            SharedQueue<String> next = SharedQueue.of("/next", String.class).capacity(1);
            ensemble.await(fill(client, 1)
                    .thenMany(QUEUE.process(client, 1, taken -> {
                        taken.onCommit(multi -> next.put(multi, "after " + taken.failures()));
                        return Mono.just(1 / taken.failures());
                    }))
                    .next());

            assertThatThrownBy(() ->
                            ensemble.await(next.put(client.multi(), "more").run()))
                    .hasMessageContaining("capacity");
            assertThatThrownBy(() -> ensemble.await(
                            next.put(client.multi(), "more", -1, Duration.ZERO).run()))
                    .isInstanceOf(BadRequestException.class);
            assertThat(ensemble.await(next.consume(client, 1, Mono::just).next()))
                    .isEqualTo("after 1");
        });
    }

    @Test
    void aConsumerMeasuresItsQueue() {
        simulate((ensemble, client) -> {
            Map<String, RecipeMeters.Backlog> backlogs = new TreeMap<>();
            List<String> failures = new ArrayList<>();
            RecipeMeters.of(client).add(new RecipeMeters.Recorder() {
                @Override
                public void lockWaited(String label, RecipeMeters.LockOutcome outcome, long nanos) {}

                @Override
                public void jobFailed(String label, boolean givenUp) {
                    failures.add(label + " " + givenUp);
                }

                @Override
                public void queueSampled(String label, RecipeMeters.Backlog backlog) {
                    backlogs.put(label, backlog);
                }
            });
            ensemble.await(RUN.attempts(2)
                    .submit(client, numbers(1))
                    .then(RUN.work(client, WORKER, task -> Mono.just(1 / task.input()))));
            ensemble.await(fill(client, 5).then(QUEUE.put(client, 9, 1, ofMinutes(9))));
            QUEUE.attempts(1)
                    .process(
                            client,
                            1,
                            taken -> taken.value() == 0 ? Mono.error(new IllegalStateException()) : Mono.never())
                    .subscribe();
            ensemble.runFor(ofSeconds(25));

            RecipeMeters.Backlog backlog = backlogs.get("/queue");
            assertThat(List.of(backlog.ready(), backlog.delayed(), backlog.failed()))
                    .containsExactly(3L, 1L, 1L);
            assertThat(backlog.age()).isBetween(ofSeconds(15), ofSeconds(25));
            assertThat(backlogs).containsEntry("/run", null);
            assertThat(failures).containsExactly("/run false", "/run true", "/queue true");
        });
    }
}
