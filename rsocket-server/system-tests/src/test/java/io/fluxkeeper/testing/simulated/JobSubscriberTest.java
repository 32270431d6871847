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

import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.task.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What a subscriber adds downstream never changes a job's outcome. */
class JobSubscriberTest {
    private static Flux<Integer> failOnZero(int number) {
        return Flux.just(number).hide().map(divisor -> 1 / divisor);
    }

    @Test
    void onErrorContinueDoesNotRemoveAFailedElement() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 2));

            ensemble.await(QUEUE.attempts(1)
                    .process(client, 1, taken -> failOnZero(taken.value()))
                    .onErrorContinue((failure, value) -> {})
                    .take(ofMinutes(1))
                    .then());

            assertThat(ensemble.await(QUEUE.failed(client).count())).isOne();
        });
    }

    @Test
    void onErrorContinueDoesNotFinishAFailedTask() {
        simulate((ensemble, client) -> {
            ensemble.await(RUN.submit(client, numbers(2)));

            ensemble.await(
                    RUN.work(client, WORKER, task -> failOnZero(task.input())).onErrorContinue((failure, value) -> {}));

            assertThat(ensemble.await(RUN.progress(client).next())).isEqualTo(new Progress(2, 1, 1));
        });
    }

    @Test
    void onErrorContinueKeepsConsumeGoingAndIsToldOfTheFailedElement() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 3));
            List<Object> skipped = new ArrayList<>();

            Flux<Integer> results = QUEUE.attempts(1)
                    .consume(client, 1, JobSubscriberTest::failOnZero)
                    .onErrorContinue(ArithmeticException.class, (failure, value) -> skipped.add(value));

            assertThat(ensemble.await(results.take(ofMinutes(1)).count())).isEqualTo(2);
            assertThat(skipped).containsExactly(0);
            assertThat(ensemble.await(QUEUE.failed(client).count())).isOne();
        });
    }

    @Test
    void onErrorContinueDoesNotReachTheWorkOfALockElectionOrPartition() {
        simulate((ensemble, client) -> {
            List<String> credits = new ArrayList<>();
            Function<String, Mono<Boolean>> transfer =
                    recipe -> failOnZero(0).then(Mono.fromSupplier(() -> credits.add(recipe)));

            for (Flux<Boolean> recipe : List.<Flux<Boolean>>of(
                    DistributedLock.of("/lock").using(client, fence -> transfer.apply("lock")),
                    Election.of("/election").lead(client, term -> transfer.apply("election")),
                    Partitions.of("/partitions", 1).work(client, WORKER, held -> transfer.apply("partition")))) {
                ensemble.await(recipe.onErrorContinue((failure, value) -> {})
                        .onErrorComplete(ArithmeticException.class)
                        .take(ofSeconds(2))
                        .then());
            }

            assertThat(credits).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"partition", "election", "lock", "withLock", "semaphore"})
    void onErrorContinueDoesNotSwallowTheFailureOfTheWork(String name) {
        simulate((ensemble, client) -> {
            Mono<Integer> work = failOnZero(0).next().delaySubscription(ofSeconds(1));
            Publisher<Integer> recipe = switch (name) {
                case "partition" -> Partitions.of("/partitions", 1).work(client, WORKER, held -> work);
                case "election" -> Election.of("/election").lead(client, term -> work);
                case "lock" -> DistributedLock.of("/lock").using(client, fence -> work);
                case "withLock" -> DistributedLock.of("/lock").withLock(client, fence -> work);
                default ->
                    DistributedLock.of(LockSpec.permits("/permits", 1, 2)).using(client, fence -> work);
            };
            List<Throwable> failures = new ArrayList<>();

            // The second subscription fails only if the first has released what it held.
            Flux.from(recipe)
                    .onErrorContinue((failure, value) -> {})
                    .doOnError(failures::add)
                    .retry(1)
                    .onErrorComplete()
                    .subscribe();
            ensemble.runFor(ofSeconds(20));

            assertThat(failures).hasSize(2).hasOnlyElementsOfType(ArithmeticException.class);
        });
    }

    @Test
    void aJobsOwnOnErrorContinueApplies() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 2));

            ensemble.await(QUEUE.attempts(1)
                    .process(client, 1, taken -> failOnZero(taken.value()).onErrorContinue((failure, value) -> {}))
                    .next());

            assertThat(ensemble.await(QUEUE.failed(client).count())).isZero();
        });
    }
}
