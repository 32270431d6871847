package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.QUEUE;
import static io.fluxkeeper.testing.simulated.Jobs.RUN;
import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.fill;
import static io.fluxkeeper.testing.simulated.Jobs.numbers;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.partition.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** A consumer that drains or closes takes nothing new, and keeps what it finishes. */
class JobShutdownTest {
    private final List<Integer> started = new ArrayList<>();

    private Mono<Integer> job(int number, Duration length) {
        started.add(number);
        return Work.withCleanup(Mono.delay(length).thenReturn(number), Mono.delay(ofMillis(200)));
    }

    @Test
    void aClosingConsumerCommitsWhatFinishesAndClaimsNoMore() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 2));
            FluxkeeperClient closing = ensemble.client();
            var consumer = QUEUE.consume(closing, 4, n -> job(n, n == 0 ? ofMillis(500) : ofMinutes(1)))
                    .then()
                    .toFuture();
            ensemble.runUntil(() -> started.size() == 2);

            ensemble.await(closing.close().and(Mono.delay(ofMillis(100)).then(QUEUE.put(client, 2))));

            assertThat(started).containsExactly(0, 1);
            assertThat(ensemble.await(client.at("/queue/ready")
                            .children()
                            .map(element -> element.text() + " started "
                                    + element.stat().version())
                            .collectList()))
                    .containsExactly("1 started 1", "2 started 0");
            assertThatThrownBy(() -> ensemble.await(Mono.fromFuture(consumer)))
                    .isInstanceOf(ClientClosedException.class);
        });
    }

    @Test
    void aClosingTaskWorkerUsesItsGraceAlsoForWorkUnderALock() {
        simulate((ensemble, client) -> {
            ensemble.await(RUN.submit(client, numbers(3)));
            FluxkeeperClient closing = ensemble.client();
            RUN.work(
                            closing,
                            WORKER.concurrency(1).grace(ofSeconds(5)),
                            task -> DistributedLock.of("/lock")
                                    .using(closing, fence -> job(task.input(), ofMillis(1_500))))
                    .onErrorComplete()
                    .subscribe();
            ensemble.runUntil(() -> started.size() == 1);

            ensemble.await(closing.close());

            assertThat(ensemble.await(RUN.progress(client).next()).done()).isOne();
            assertThat(started).containsExactly(0);
        });
    }

    @Test
    void aDrainingConsumerFinishesWithinItsGraceAndGivesTheRestBack() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 3));
            Worker leaving = WORKER.concurrency(2).grace(ofSeconds(5)).drainWhen(Mono.delay(ofSeconds(1)));

            assertThat(ensemble.await(QUEUE.process(
                                    client, leaving, taken -> job(taken.value(), ofSeconds(3 + 100L * taken.value())))
                            .collectList()))
                    .containsExactly(0);
            assertThat(ensemble.await(QUEUE.process(client, WORKER.drainWhen(Mono.empty()), Mono::just)
                            .count()))
                    .isZero();
            assertThat(ensemble.await(QUEUE.process(client, 1, taken -> Mono.just(taken.failures()))
                            .take(2)
                            .collectList()))
                    .containsExactly(0, 0);
        });
    }

    @Test
    void aConsumerThatRetriesDoesNotHoldUpTheClose() {
        simulate((ensemble, client) -> {
            List<Throwable> failures = new ArrayList<>();
            var consumer = QUEUE.consume(client, 1, Mono::just)
                    .doOnError(failures::add)
                    .retry(1_000)
                    .subscribe();
            ensemble.runFor(ofSeconds(1));

            ensemble.await(client.close());

            assertThat(failures.size()).isOne();
            ensemble.runUntil(() -> failures.size() == 2);
            consumer.dispose();
        });
    }

    @Test
    void aLongJobLetsTheClientCloseWithinFiveSeconds() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 1));
            FluxkeeperClient closing = ensemble.start(
                            "a", options -> options.sessionTimeout(ofSeconds(10)), own -> Mono.never())
                    .client();
            QUEUE.consume(closing, 1, n -> job(n, ofMinutes(1)))
                    .onErrorComplete()
                    .subscribe();
            ensemble.runUntil(() -> started.size() == 1);

            ensemble.await(closing.close().timeout(ofSeconds(5)));
        });
    }

    @Test
    void aGracePeriodMayExceedTheSessionTimeout() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 1));
            FluxkeeperClient closing = ensemble.client();
            QUEUE.process(closing, WORKER.grace(ofMinutes(3)), taken -> job(taken.value(), ofMinutes(2)))
                    .onErrorComplete()
                    .subscribe();
            ensemble.runUntil(() -> started.size() == 1);

            closing.close().subscribe();
            ensemble.runFor(ofMinutes(3));

            assertThat(ensemble.await(QUEUE.size(client))).isZero();
        });
    }

    @Test
    void aConsumerEndsForGoodWhenItsApplicationBeginsToStop() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 6));
            List<Throwable> failures = new ArrayList<>();
            QUEUE.attempts(1)
                    .process(
                            client,
                            WORKER.concurrency(3).grace(ofSeconds(3)),
                            taken -> job(taken.value(), ofSeconds(taken.value() == 2 ? 10 : 2))
                                    .map(number -> 1 / number))
                    .doOnError(failures::add)
                    .retry(1)
                    .onErrorComplete()
                    .subscribe();
            ensemble.runFor(ofSeconds(1));

            ClientInternals.shutdown(client).begin();
            ensemble.runFor(ofMinutes(2));

            assertThat(started).containsExactly(0, 1, 2);
            assertThat(failures).hasSize(2).hasOnlyElementsOfType(ClientClosedException.class);
            assertThat(ensemble.await(QUEUE.size(client))).isEqualTo(5);
            assertThat(ensemble.await(QUEUE.failed(client).count())).isZero();
        });
    }

    @Test
    void closingIsSignalledBeforeTheGracePeriod() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 1));
            QUEUE.consume(client, 1, n -> job(n, ofMinutes(1)))
                    .onErrorComplete()
                    .subscribe();
            var signal = client.closing().toFuture();
            ensemble.runUntil(() -> started.size() == 1);
            assertThat(signal).isNotDone();

            var closed = client.close().toFuture();

            assertThat(signal).isDone();
            assertThat(closed).isNotDone();
        });
    }
}
