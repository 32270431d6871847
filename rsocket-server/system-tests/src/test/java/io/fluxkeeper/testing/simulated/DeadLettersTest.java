package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.QUEUE;
import static io.fluxkeeper.testing.simulated.Jobs.RUN;
import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.fill;
import static io.fluxkeeper.testing.simulated.Jobs.logOf;
import static io.fluxkeeper.testing.simulated.Jobs.numbers;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.QueueExamples;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.DoNotRetryException;
import io.fluxkeeper.client.recipe.queue.DeadLetter;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.work.QueueConsumer;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclFormat;
import io.fluxkeeper.core.znode.QuotaLimits;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Jobs that forbid their retry, and dead letters that are handled singly. */
class DeadLettersTest {
    private static Mono<Void> failAll(FluxkeeperClient client) {
        return QUEUE.attempts(1)
                .process(client, 4, job -> Mono.error(new IllegalStateException("no " + job.value())))
                .take(ofSeconds(2))
                .then();
    }

    @Test
    void aDeadLetterIsRetriedOrDiscardedOnce() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 3).then(failAll(client)));
            List<DeadLetter<Integer>> letters =
                    ensemble.await(QUEUE.deadLetters(client).collectList());
            assertThat(letters).extracting(DeadLetter::value).containsExactly(0, 1, 2);
            assertThat(letters.get(1).reason()).endsWith("no 1");

            assertThat(ensemble.await(letters.get(0).discard())).isTrue();
            assertThat(ensemble.await(letters.get(1).retry())).isTrue();

            for (DeadLetter<Integer> gone : letters.subList(0, 2)) {
                assertThat(ensemble.await(gone.retry())).isFalse();
                assertThat(ensemble.await(gone.discard())).isFalse();
            }
            assertThat(ensemble.await(QUEUE.deadLetters(client).single()).value())
                    .isEqualTo(2);
            assertThat(ensemble.await(QUEUE.process(client, 1, job -> Mono.just(job.value() + " " + job.failures()))
                            .take(ofSeconds(1))
                            .collectList()))
                    .containsExactly("1 0");
        });
    }

    @Test
    void aRetriedDeadLetterGainsNoReaders() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 1).then(failAll(client)));
            String name = ensemble.await(client.at("/queue/failed").childNames().single());
            List<Acl> closed = AclFormat.parse("ip:0.0.0.0/0:cdrwa");
            ensemble.await(client.raw().setAcl("/queue/failed/" + name, closed, -1));

            assertThat(ensemble.await(QUEUE.deadLetters(client)
                            .concatMap(DeadLetter::retry)
                            .single()))
                    .isTrue();

            String requeued =
                    ensemble.await(client.at("/queue/ready").childNames().single());
            assertThat(ensemble.await(client.raw().acl("/queue/ready/" + requeued))
                            .acl())
                    .isEqualTo(closed);
        });
    }

    @Test
    void aRetryUnderAQuotaDeletesReasonsOnlyUntilItHasRoom() {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    ensemble.await(fill(client, 40)
                            .then(client.admin().setQuota("/queue", new QuotaLimits(null, null, 60L, null)))
                            .then(failAll(client)));

                    DeadLetter<Integer> first =
                            ensemble.await(QUEUE.deadLetters(client).next());
                    assertThat(ensemble.await(first.retry())).isTrue();

                    List<DeadLetter<Integer>> others =
                            ensemble.await(QUEUE.deadLetters(client).collectList());
                    assertThat(others)
                            .hasSize(39)
                            .anyMatch(letter -> !letter.reason().isEmpty());
                    others.forEach(letter -> ensemble.await(letter.retry()));
                    assertThat(ensemble.await(QUEUE.size(client))).isEqualTo(40);
                }));
    }

    @Test
    void anUnreadableDeadLetterHidesNoOther() {
        simulate((ensemble, client) -> {
            ensemble.await(SharedQueue.of("/queue", Object.class)
                    .put(client, List.of("a"))
                    .then(fill(client, 1))
                    .then(failAll(client)));
            DeadLetter<Integer> first = ensemble.await(QUEUE.deadLetters(client).next());
            assertThat(first.text()).isEqualTo("[\"a\"]");
            assertThatThrownBy(first::value).hasMessageContainingAll(first.name(), "Integer");

            ensemble.await(QueueExamples.tidy(client, SharedQueue.of("/queue", String.class))
                    .then());

            assertThat(ensemble.await(QUEUE.deadLetters(client).count())).isZero();
            assertThat(ensemble.await(QUEUE.size(client))).isOne();
        });
    }

    @Test
    void aJobThatForbidsItsRetryIsSetAsideAtOnceAndSlowsNothingDown() {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    AtomicInteger starts = new AtomicInteger();
                    ensemble.await(fill(client, 50));

                    QUEUE.process(client, 1, job -> {
                                starts.incrementAndGet();
                                RuntimeException invalid = new DoNotRetryException("invalid");
                                throw job.value() % 2 == 0 ? invalid : new CompletionException(invalid);
                            })
                            .subscribe();
                    ensemble.runFor(ofSeconds(3));

                    assertThat(starts).hasValue(50);
                    assertThat(ensemble.await(QUEUE.deadLetters(client).collectList()))
                            .hasSize(50)
                            .allMatch(letter -> letter.reason().endsWith("invalid"));
                }));
    }

    @Test
    void aTaskCanForbidItsRetry() {
        simulate((ensemble, client) -> {
            AtomicInteger starts = new AtomicInteger();
            ensemble.await(RUN.submit(client, numbers(1)));
            ensemble.await(RUN.work(
                    client, WORKER, task -> Mono.error(new DoNotRetryException("start " + starts.incrementAndGet()))));

            assertThat(ensemble.await(RUN.outcomes(client).single()).failure()).endsWith("start 1");
        });
    }
}
