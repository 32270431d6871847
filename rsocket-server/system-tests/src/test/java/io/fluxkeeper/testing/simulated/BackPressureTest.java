package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.QUEUE;
import static io.fluxkeeper.testing.simulated.Jobs.RUN;
import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.fill;
import static io.fluxkeeper.testing.simulated.Jobs.limit;
import static io.fluxkeeper.testing.simulated.Jobs.logOf;
import static io.fluxkeeper.testing.simulated.Jobs.numbers;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.work.FailingJobs;
import io.fluxkeeper.client.recipe.work.QueueConsumer;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.QuotaLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A full queue, a full quota and an outage delay the jobs that they affect, and set no job aside. */
class BackPressureTest {
    private static final SharedQueue<Integer> NEXT =
            SharedQueue.of("/next", Integer.class).capacity(10);

    private final AtomicInteger starts = new AtomicInteger();

    private Flux<Integer> forward(FluxkeeperClient client) {
        return QUEUE.attempts(1).process(client, 4, order -> {
            starts.incrementAndGet();
            order.onCommit(multi -> NEXT.put(multi, order.value()));
            return Mono.just(order.value());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 110})
    void aCommitWaitsForRoomWithoutRepeatingTheWork(int orders) {
        List<String> log = logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    ensemble.await(fill(client, orders));
                    List<Integer> done = new ArrayList<>();
                    forward(client).subscribe(done::add);
                    ensemble.runFor(ofSeconds(22));
                    assertThat(ensemble.await(QUEUE.failed(client).count())).isZero();
                    assertThat(starts).hasValue(orders);

                    assertThat(ensemble.await(NEXT.consume(client, 4, Mono::just)
                                    .take(orders)
                                    .collectList()))
                            .containsExactlyInAnyOrderElementsOf(numbers(orders));
                    ensemble.runUntil(() -> done.size() == orders);
                    assertThat(starts).hasValue(orders);
                }));

        assertThat(log).singleElement().asString().contains("waiting for room", "/next");
    }

    @Test
    void theConcurrencyIsUnchangedAfterAWait() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 30));
            QUEUE.process(client, 4, order -> {
                        order.onCommit(multi -> NEXT.put(multi, order.value()));
                        return order.value() < 0 ? Mono.never().doFirst(starts::incrementAndGet) : Mono.empty();
                    })
                    .subscribe();
            ensemble.runFor(ofSeconds(5));
            ensemble.await(NEXT.consume(client, 4, Mono::just).take(30).then());
            ensemble.await(QUEUE.put(client, -1).repeat(19).then());
            ensemble.runFor(ofSeconds(5));

            assertThat(starts).hasValue(4);
        });
    }

    @Test
    void closingGivesTheWaitingElementsBack() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 20));
            FluxkeeperClient own = ensemble.client();
            forward(own).onErrorComplete().subscribe();
            ensemble.runFor(ofSeconds(5));

            ensemble.await(own.close(), ofSeconds(5));

            assertThat(ensemble.await(QUEUE.process(client, 4, order -> Mono.just(order.failures()))
                            .take(ofSeconds(2))
                            .collectList()))
                    .hasSize(10)
                    .containsOnly(0);
        });
    }

    @Test
    void workThatFindsAQueueFullIsRepeatedWithoutAnAttempt() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 30));
            QUEUE.attempts(1)
                    .process(client, 1, order -> NEXT.put(client, order.value()).doFirst(starts::incrementAndGet))
                    .subscribe();
            ensemble.runFor(ofSeconds(22));
            assertThat(ensemble.await(QUEUE.failed(client).count())).isZero();
            assertThat(starts).hasValueLessThanOrEqualTo(10 + 20 * 5);

            assertThat(ensemble.await(
                            NEXT.consume(client, 4, Mono::just).take(30).collectList()))
                    .containsExactlyInAnyOrderElementsOf(numbers(30));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullQuotaCostsATaskNoAttempt(boolean atCommit) {
        simulate((ensemble, client) -> {
            ensemble.await(limit(client, "/tenant", 1).then(RUN.attempts(1).submit(client, numbers(3))));
            RUN.work(client, WORKER, task -> {
                        String path = "/tenant/" + task.number();
                        if (!atCommit) {
                            return client.at(path).create("").thenReturn(task.failures());
                        }
                        task.onCommit(multi -> multi.create(path, null, CreateMode.PERSISTENT));
                        return Mono.just(task.failures());
                    })
                    .subscribe();
            ensemble.runFor(ofSeconds(100));

            ensemble.await(client.admin().deleteQuota("/tenant"));

            assertThat(ensemble.await(RUN.results(client).collectList())).containsExactly(0, 0, 0);
        });
    }

    @ParameterizedTest
    @CsvSource({"process,4,22", "process,200,22", "consume,4,22", "process,1,90", "tasks,8,22"})
    void anOutageSetsNothingAside(String consumer, int concurrency, int seconds) {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    AtomicBoolean down = new AtomicBoolean(true);
                    List<Integer> stored = new ArrayList<>();
                    Function<Integer, Mono<Integer>> store = n -> Mono.delay(ofMillis(10))
                            .doFirst(starts::incrementAndGet)
                            .flatMap(sent -> down.get() ? Mono.error(new IllegalStateException("down")) : Mono.just(n))
                            .doOnNext(stored::add);
                    ensemble.await(fill(client, 200).then(RUN.submit(client, numbers(200))));
                    switch (consumer) {
                        case "process" ->
                            QUEUE.process(client, concurrency, job -> store.apply(job.value()))
                                    .subscribe();
                        case "consume" ->
                            QUEUE.consume(client, concurrency, store).retry().subscribe();
                        default ->
                            RUN.work(client, WORKER, task -> store.apply(task.input()))
                                    .subscribe();
                    }
                    ensemble.runFor(ofSeconds(seconds));
                    assertThat(ensemble.await(QUEUE.failed(client).count())).isZero();
                    assertThat(starts).hasValueLessThanOrEqualTo(200 * (2 + seconds / 60) + 20);

                    down.set(false);

                    ensemble.runUntil(() -> stored.size() == 200, ofSeconds(70));
                }));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void anOutageSetsNothingOfASmallBacklogAsideAndIsLoggedOnce(int jobs) {
        List<String> log = logOf(
                FailingJobs.class,
                () -> simulate((ensemble, client) -> {
                    ensemble.await(fill(client, jobs));
                    QUEUE.process(client, 8, job -> Mono.error(new IllegalStateException("down")))
                            .subscribe();
                    ensemble.runFor(ofSeconds(22));
                    assertThat(ensemble.await(QUEUE.failed(client).count())).isZero();
                }));

        assertThat(log).singleElement().asString().contains("/queue", "retries");
    }

    @ParameterizedTest
    @CsvSource({"1,20", "4,200"})
    void badJobsDoNotDelayTheHealthyOneBehindThem(int concurrency, int bad) {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    ensemble.await(fill(client, bad).then(QUEUE.put(client, -1)));

                    ensemble.await(
                            QUEUE.process(client, concurrency, job -> Mono.just(1 / Math.min(0, job.value())))
                                    .next(),
                            ofSeconds(3));
                }));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockedJobsHoldUpNoOther(boolean atCommit) {
        simulate((ensemble, client) -> {
            ensemble.await(limit(client, "/tenant", 1).then(fill(client, 500)).then(QUEUE.put(client, -1)));
            List<Integer> done = new ArrayList<>();
            QUEUE.attempts(1)
                    .process(client, 4, job -> {
                        String path = (job.value() < 0 ? "/other" : "/tenant/") + job.value();
                        if (!atCommit) {
                            return client.at(path).create("").thenReturn(job.value());
                        }
                        job.onCommit(multi -> multi.create(path, null, CreateMode.PERSISTENT));
                        return Mono.just(job.value());
                    })
                    .subscribe(done::add);
            ensemble.runFor(ofSeconds(5));
            assertThat(done).containsExactly(-1);

            ensemble.await(client.admin().deleteQuota("/tenant"));

            ensemble.runUntil(() -> done.size() == 501, ofSeconds(20));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manyWaitingJobsLoseNoAttempt(boolean atCommit) {
        simulate((ensemble, client) -> {
            ensemble.await(limit(client, "/tenant", 1).then(fill(client, 150)));
            Set<Integer> begun = new HashSet<>();
            List<Integer> failures = new ArrayList<>();
            Flux<?> consumer = atCommit
                    ? QUEUE.process(client, 4, job -> {
                        begun.add(job.value());
                        failures.add(job.failures());
                        job.onCommit(multi -> multi.create("/tenant/" + job.value(), null, CreateMode.PERSISTENT));
                        return Mono.just(1);
                    })
                    : QUEUE.consume(
                            client, 4, n -> client.at("/tenant/" + n).create("").doFirst(() -> begun.add(n)));
            CompletableFuture<Void> done = consumer.take(150).then().toFuture();
            ensemble.runFor(ofSeconds(22));
            assertThat(done).isNotDone();
            assertThat(begun).hasSize(150);

            ensemble.await(client.admin().deleteQuota("/tenant"));

            ensemble.runUntil(done::isDone, ofSeconds(20));
            assertThat(done).isCompleted();
            assertThat(failures).isEqualTo(Collections.nCopies(atCommit ? 150 : 0, 0));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullQueueThatFeedsItselfReachesTheJobsThatMakeRoom(boolean atCommit) {
        simulate((ensemble, client) -> {
            SharedQueue<Integer> queue = QUEUE.capacity(240);
            ensemble.await(
                    fill(client, 120).then(queue.put(client, -1).repeat(119).then()));

            Flux<Integer> failures = queue.process(client, 4, job -> {
                if (job.value() >= 0 && !atCommit) {
                    return queue.put(client, -1).thenReturn(job.failures());
                }
                if (job.value() >= 0) {
                    job.onCommit(multi -> queue.put(queue.put(multi, -1), -1));
                }
                return Mono.just(job.failures());
            });

            assertThat(ensemble.await(failures.take(atCommit ? 480 : 360).collectList(), ofSeconds(30)))
                    .containsOnly(0);
        });
    }

    @Test
    void waitingUnderAQuotaThatAlsoCoversTheQueueIsNoCrash() {
        simulate((ensemble, client) -> {
            SharedQueue<Integer> queue = SharedQueue.of("/app/queue", Integer.class);
            ensemble.await(queue.put(client, 0));
            List<Integer> failures = new ArrayList<>();
            queue.process(
                            client,
                            1,
                            job -> Mono.delay(ofSeconds(1))
                                    .then(client.at("/app/out").create(""))
                                    .thenReturn(job.failures()))
                    .subscribe(failures::add);
            ensemble.runFor(ofMillis(500));
            ensemble.await(limit(client, "/app", 1));
            ensemble.runFor(ofMinutes(20));

            ensemble.await(client.admin().deleteQuota("/app"));

            ensemble.runFor(ofSeconds(65));
            assertThat(failures).containsExactly(0);
        });
    }

    @Test
    void repeatedWorkKeepsToTheConcurrencyAndDropsItsEarlierCommitWrites() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 30).then(client.at("/done").put(null)));
            AtomicInteger working = new AtomicInteger();
            List<Integer> atOnce = new ArrayList<>();
            QUEUE.process(client, 2, job -> {
                        atOnce.add(working.incrementAndGet());
                        job.onCommit(multi -> multi.create("/done/", null, CreateMode.PERSISTENT_SEQUENTIAL));
                        return Mono.delay(ofMillis(300))
                                .then(NEXT.put(client, job.value()))
                                .doOnTerminate(working::decrementAndGet);
                    })
                    .subscribe();
            ensemble.runFor(ofSeconds(15));
            ensemble.await(NEXT.consume(client, 4, Mono::just).take(30).then());
            ensemble.runFor(ofSeconds(1));

            assertThat(atOnce).hasSizeGreaterThan(50).containsOnly(1, 2);
            assertThat(ensemble.await(client.at("/done").childNames().count())).isEqualTo(30);
        });
    }

    @Test
    void aWaitingJobDoesNotKeepConsumeFromReportingAnother() {
        simulate((ensemble, client) -> {
            ensemble.await(limit(client, "/tenant", 1).then(fill(client, 2)));
            List<Throwable> reported = new ArrayList<>();

            QUEUE.consume(
                            client,
                            1,
                            n -> client.at(n == 0 ? "/tenant/a" : "/missing/a").create(""))
                    .subscribe(null, reported::add);

            ensemble.runUntil(() -> !reported.isEmpty(), ofSeconds(5));
            assertThat(reported).singleElement().isInstanceOf(NoNodeException.class);
        });
    }

    @Test
    void killsWhileAJobWaitsForRoomAreNoCrashes() {
        simulate((ensemble, client) -> {
            ensemble.await(limit(client, "/tenant", 1).then(fill(client, 1)));
            SimulatedProcess consumer = ensemble.start(
                    "a", own -> QUEUE.consume(own, 1, n -> own.at("/tenant/a").create("")));
            for (int kills = 0; kills < 10; kills++) {
                ensemble.runFor(ofSeconds(10));
                consumer.kill();
                ensemble.runFor(ofSeconds(5));
                consumer.restart();
            }

            assertThat(ensemble.await(QUEUE.failed(client).count())).isZero();
        });
    }

    @Test
    void badJobsAmongHealthyOnesDelayOnlyThemselves() {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    ensemble.await(fill(client, 100));
                    List<Integer> done = new ArrayList<>();
                    QUEUE.process(client, 1, job -> Mono.just(1 / (job.value() % 10)))
                            .subscribe(done::add);

                    ensemble.runUntil(() -> done.size() == 90, ofSeconds(2));
                    ensemble.runFor(ofSeconds(3 * 30 + 5));
                    assertThat(ensemble.await(QUEUE.failed(client).count())).isEqualTo(10);
                }));
    }

    /** Every other job needs no database, and more of those keep arriving, some of which fail once. */
    @ParameterizedTest
    @ValueSource(strings = {"queue", "tasks"})
    void aPartialOutageSetsNothingAside(String consumer) {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    AtomicBoolean down = new AtomicBoolean(true);
                    Set<Integer> stored = new HashSet<>();
                    BiFunction<Integer, Integer, Mono<Boolean>> work = (n, failures) -> Mono.delay(ofMillis(10))
                            .flatMap(sent -> (n % 2 == 0 ? down.get() : n == -1 && failures == 0)
                                    ? Mono.error(new IllegalStateException("down"))
                                    : Mono.just(n >= 0 && stored.add(n)));
                    if (consumer.equals("queue")) {
                        ensemble.await(fill(client, 400));
                        QUEUE.process(client, 4, job -> work.apply(job.value(), job.failures()))
                                .subscribe();
                        Flux.interval(ofMillis(200))
                                .take(100)
                                .concatMap(tick -> QUEUE.put(client, tick % 2 == 0 ? -1 : -3))
                                .subscribe();
                    } else {
                        ensemble.await(RUN.submit(client, numbers(400)));
                        RUN.work(
                                        client,
                                        WORKER.concurrency(200),
                                        task -> work.apply(task.input(), task.failures())
                                                .thenReturn(1))
                                .subscribe();
                    }
                    ensemble.runFor(ofSeconds(22));

                    down.set(false);

                    ensemble.runFor(ofSeconds(70));
                    assertThat(stored.size()).isEqualTo(400);
                }));
    }

    /** The earlier jobs recover in this consumer or in another one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jobsThatHaveRecoveredDelayNoRetry(boolean elsewhere) {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    ensemble.await(fill(client, 30));
                    List<Integer> done = new ArrayList<>();
                    QUEUE.process(
                                    client,
                                    4,
                                    job -> job.failures() < (job.value() < 0 ? 2 : 1)
                                            ? Mono.<Integer>error(new IllegalStateException("down"))
                                            : Mono.just(job.value()))
                            .subscribe(done::add);
                    if (elsewhere) {
                        ensemble.runFor(ofMillis(500));
                        ensemble.await(
                                QUEUE.consume(ensemble.client(), 4, Mono::just)
                                        .take(ofMinutes(3))
                                        .then(),
                                ofMinutes(4));
                    }
                    ensemble.runFor(ofSeconds(15));

                    ensemble.await(QUEUE.put(client, -1));

                    ensemble.runUntil(() -> done.contains(-1), ofSeconds(7));
                }));
    }

    @Test
    void aFewBadJobsCostAJobThatFailsTwiceOnlySeconds() {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    ensemble.await(fill(client, 3).then(QUEUE.put(client, -1)));

                    Flux<Integer> done =
                            QUEUE.process(client, 4, job -> Mono.just(1 / (job.value() < 0 ? job.failures() / 2 : 0)));

                    ensemble.await(done.next(), ofSeconds(1 + 16 + 1));
                }));
    }

    /** The queue and ten elements take 14 znodes and 10 bytes, and a consumer takes two more znodes. */
    @ParameterizedTest
    @CsvSource({"20,,true", "16,,true", "14,,false", ",10,false"})
    void retryFailedWorksUnderAQuotaThatHadRoomForTheElements(Long znodes, Long bytes, boolean consumerRuns) {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    ensemble.await(fill(client, 10)
                            .then(client.admin().setQuota("/queue", new QuotaLimits(null, null, znodes, bytes))));
                    AtomicBoolean broken = new AtomicBoolean(true);
                    Flux<Integer> results = QUEUE.attempts(1)
                            .process(
                                    client,
                                    4,
                                    job -> broken.get() ? Mono.error(new IllegalStateException()) : Mono.just(1));
                    Disposable consumer = results.subscribe();
                    ensemble.runFor(ofSeconds(5));
                    assertThat(ensemble.await(QUEUE.failed(client).count())).isEqualTo(10);
                    broken.set(false);
                    if (!consumerRuns) {
                        consumer.dispose();
                        ensemble.runFor(ofSeconds(1));
                    }

                    assertThat(ensemble.await(QUEUE.retryFailed(client))).isEqualTo(10);

                    ensemble.runFor(ofSeconds(1));
                    assertThat(ensemble.await(QUEUE.failed(client).count())).isZero();
                    assertThat(ensemble.await(QUEUE.size(client))).isEqualTo(consumerRuns ? 0 : 10);
                }));
    }

    @Test
    void failedTasksAreRetriedUnderAQuotaThatHadRoomForThem() {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    ensemble.await(RUN.attempts(1)
                            .submit(client, numbers(20))
                            .then(RUN.work(client, WORKER, task -> Mono.error(new IllegalStateException()))));
                    long znodes = ensemble.await(client.at("/run").subtree().count());
                    ensemble.await(client.admin().setQuota("/run", new QuotaLimits(null, null, znodes - 10, null)));

                    assertThat(ensemble.await(RUN.retryFailed(client))).isEqualTo(20);
                }));
    }
}
