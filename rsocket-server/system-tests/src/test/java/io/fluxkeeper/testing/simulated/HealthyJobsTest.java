package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.fill;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.core.znode.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** A job that has crashed no consumer is not set aside. */
class HealthyJobsTest {
    private static final SharedQueue<Integer> QUEUE = Jobs.QUEUE.attempts(3);
    private static final int INTERRUPTIONS = 7;

    private static void assertStillQueued(SimulatedEnsemble ensemble) {
        FluxkeeperClient client = ensemble.client();
        assertThat(ensemble.await(QUEUE.failed(client).collectList())).isEmpty();
        assertThat(ensemble.await(QUEUE.size(client))).isOne();
    }

    private static void restartConsumers(SimulatedEnsemble ensemble, Mono<Integer> work) {
        for (int i = 0; i < INTERRUPTIONS; i++) {
            FluxkeeperClient own = ensemble.client();
            QUEUE.consume(own, 1, n -> work).onErrorComplete().subscribe();
            ensemble.runFor(ofSeconds(1));
            ensemble.await(own.close());
        }
    }

    @Test
    void closingIsNoCrashEvenIfTheWorkDoesNotStop() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 1));
            Mono<Integer> endless = Mono.deferContextual(context -> {
                WorkScope.holdIn(context); // like blocking work that ignores its interrupt
                return Mono.never();
            });
            for (int i = 0; i < INTERRUPTIONS; i++) {
                SimulatedProcess consumer = ensemble.start(
                        "consumer " + i,
                        own -> QUEUE.consume(own, 1, n -> endless)
                                .onErrorComplete()
                                .then()
                                .and(Mono.delay(ofSeconds(1)).then(own.close())));
                ensemble.runFor(ofSeconds(10));
                assertThat(consumer.isDone())
                        .as("the client closes under its work")
                        .isFalse();
                consumer.kill();
                ensemble.runFor(ofSeconds(10));
            }
            assertStillQueued(ensemble);
        });
    }

    @Test
    void aConsumerThatCouldNotResetTheCountDoesNotKeepOne() {
        simulate((ensemble, client) -> {
            List<Acl> acl = List.of(new Acl(Acl.READ | Acl.CREATE | Acl.WRITE, Acl.OPEN.identity()));
            ensemble.await(fill(client, 1).then(client.at("/queue/starts").create("", spec -> spec.acl(acl))));
            restartConsumers(ensemble, Mono.never());
            assertStillQueued(ensemble);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOutageIsNoCrash(boolean ofTheService) {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 1));
            SimulatedProcess consumer = ensemble.start("a", own -> QUEUE.consume(own, 1, n -> Mono.never()));
            ensemble.runFor(ofSeconds(1));
            for (int i = 0; i < INTERRUPTIONS; i++) {
                if (ofTheService) {
                    ensemble.killLeader();
                } else {
                    consumer.cutOff();
                }
                ensemble.runFor(ofSeconds(50));
                ensemble.restartKilled();
                consumer.reconnect();
                ensemble.runFor(ofSeconds(30));
            }
            assertStillQueued(ensemble);
        });
    }

    /** Either job may be the first in its queue, and may run much longer than the other. */
    @ParameterizedTest
    @CsvSource({
        "/other,3,1,5,false",
        "/queue,3,1,100,false",
        "/queue,3,90,100,true",
        "/queue,3,90,100,false",
        "/other,3,300,2000,true",
        "/other,10,90,100,false"
    })
    void aJobIsNotBlamedForAnotherInItsProcess(
            String crashingQueue, int attempts, int crashSeconds, int workSeconds, boolean crashingFirst) {
        simulate((ensemble, client) -> {
            SharedQueue<Integer> crashing =
                    SharedQueue.of(crashingQueue, Integer.class).attempts(attempts);
            Mono<?> bad = crashing.put(client, -1);
            ensemble.await(
                    crashingFirst
                            ? bad.then(fill(client, 1)).then()
                            : fill(client, 1).then(bad).then());
            AtomicBoolean crashed = new AtomicBoolean();
            List<Integer> done = new ArrayList<>();
            Function<Integer, Mono<Integer>> work = n -> n < 0
                    ? Mono.delay(ofSeconds(crashSeconds))
                            .doOnNext(now -> crashed.set(true))
                            .then(Mono.never())
                    : Mono.delay(ofSeconds(workSeconds)).thenReturn(n);
            SimulatedProcess consumer = ensemble.start(
                    "a",
                    own -> Flux.just(crashing, QUEUE)
                            .flatMap(queue -> queue.consume(own, 2, work))
                            .doOnNext(done::add));

            int crashes = 0;
            while (ensemble.await(QUEUE.size(client)) + ensemble.await(crashing.size(client)) > 0) {
                ensemble.runFor(ofSeconds(5));
                if (crashed.getAndSet(false)) {
                    assertThat(++crashes).isLessThanOrEqualTo(attempts + 3);
                    consumer.kill();
                    ensemble.runFor(ofSeconds(15));
                    consumer.restart();
                }
            }
            assertThat(done).containsExactly(0);
            assertThat(crashes).isEqualTo(attempts + 3);
            assertThat(ensemble.await(crashing.failed(client).count())).isOne();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void twoKillsCostNothing(int attempts) {
        simulate((ensemble, client) -> {
            List<Integer> started = killRepeatedly(ensemble, QUEUE.attempts(attempts), 31, 2);

            ensemble.await(QUEUE.put(client, -1));

            ensemble.runUntil(() -> started.size() == 31, ofSeconds(1));
        });
    }

    @Test
    void aNewElementDoesNotWaitForTheJobsThatRunApart() {
        simulate((ensemble, client) -> {
            List<Integer> started = killRepeatedly(ensemble, QUEUE, 30, 3);
            assertThat(started).hasSize(1);

            ensemble.await(QUEUE.put(client, -1));

            ensemble.runUntil(() -> started.contains(-1), ofSeconds(20)); // the first slot that is free
            ensemble.runUntil(() -> started.size() == 31, ofMinutes(11));
            assertThat(ensemble.await(QUEUE.failed(client).count())).isZero();
        });
    }

    @Test
    void aJobThatWasOnlyGivenBackNeitherWaitsForASuspectNorHoldsItUp() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 3));
            ensemble.await(QUEUE.consume(client, 3, n -> Mono.never())
                    .take(ofSeconds(1))
                    .then());
            ensemble.await(client.at("/queue/starts/500-0000000001").put("3 1 SURVIVED")); // as 0.6.0 writes it
            AtomicInteger started = new AtomicInteger();

            QUEUE.consume(client, 3, n -> Mono.never().doFirst(started::incrementAndGet))
                    .subscribe();

            ensemble.runUntil(() -> started.get() == 3, ofSeconds(1));
            assertThat(ensemble.await(client.at("/queue/starts/500-0000000001").text()))
                    .isEqualTo("4 0 SHARED");
        });
    }

    /** A blocking parent does not pass its Reactor context on. */
    @ParameterizedTest
    @CsvSource({"true,2", "false,62"})
    void aSuspectDoesNotDeadlockWithTheTasksThatItRuns(boolean passesContext, int minutes) {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 1).then(Jobs.RUN.submit(client, Jobs.numbers(4))));
            List<Integer> done = new ArrayList<>();
            SimulatedProcess consumer = ensemble.start(
                    "a",
                    own -> QUEUE.consume(
                                    own,
                                    1,
                                    n -> Jobs.RUN
                                            .work(
                                                    own,
                                                    Jobs.WORKER,
                                                    task -> Mono.delay(ofSeconds(20))
                                                            .thenReturn(1))
                                            .contextWrite(context -> passesContext ? context : Context.empty())
                                            .thenReturn(n))
                            .doOnNext(done::add));
            for (int kills = 0; kills < 3; kills++) {
                ensemble.runFor(ofSeconds(8));
                consumer.kill();
                ensemble.runFor(ofSeconds(5));
                consumer.restart();
            }

            ensemble.runFor(ofMinutes(minutes));

            assertThat(done).containsExactly(0);
        });
    }

    /** Kills a consumer of 30 jobs of 20 seconds, and returns a live list of the jobs that it starts after the last kill. */
    private static List<Integer> killRepeatedly(
            SimulatedEnsemble ensemble, SharedQueue<Integer> queue, int concurrency, int kills) {
        ensemble.await(fill(ensemble.client(), 30));
        List<Integer> started = new ArrayList<>();
        SimulatedProcess consumer = ensemble.start(
                "a",
                own -> queue.consume(
                        own, concurrency, n -> Mono.delay(ofSeconds(20)).doFirst(() -> started.add(n))));
        ensemble.runFor(ofSeconds(2));
        for (int i = 0; i < kills; i++) {
            consumer.kill();
            ensemble.runFor(ofSeconds(5));
            started.clear();
            consumer.restart();
            ensemble.runFor(ofSeconds(2));
        }
        return started;
    }
}
