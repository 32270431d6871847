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

/** A job that has crashed no consumer is not set aside. */
class HealthyJobsTest {
    private static final SharedQueue<Integer> QUEUE = Jobs.QUEUE.attempts(3);
    private static final int INTERRUPTIONS = 4;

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
            restartConsumers(ensemble, Mono.deferContextual(context -> {
                WorkScope.holdIn(context); // like blocking work that ignores its interrupt
                return Mono.never();
            }));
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
            SimulatedProcess consumer =
                    ensemble.start("a", options -> options.lasting(), own -> QUEUE.consume(own, 1, n -> Mono.never()));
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

    /** If the healthy job outlasts its turn, either job could have caused the third crash, and only a fourth tells which. */
    @ParameterizedTest
    @CsvSource({"/other,5,3", "/other,100,4", "/queue,100,4"})
    void aJobIsNotBlamedForAnotherInItsProcess(String crashingQueue, int workSeconds, int crashesNeeded) {
        simulate((ensemble, client) -> {
            SharedQueue<Integer> crashing = SharedQueue.of(crashingQueue, Integer.class);
            ensemble.await(fill(client, 1).then(crashing.put(client, -1)));
            AtomicInteger crashes = new AtomicInteger();
            List<Integer> done = new ArrayList<>();
            Function<Integer, Mono<Integer>> work = n -> n < 0
                    ? Mono.delay(ofSeconds(1))
                            .doOnNext(now -> crashes.incrementAndGet())
                            .then(Mono.never())
                    : Mono.delay(ofSeconds(workSeconds)).thenReturn(n);
            SimulatedProcess consumer = ensemble.start(
                    "a",
                    own -> Flux.just("/queue", "/other")
                            .flatMap(path -> SharedQueue.of(path, Integer.class)
                                    .attempts(3)
                                    .consume(own, 2, work))
                            .doOnNext(done::add));
            for (int i = 0; i < crashesNeeded; i++) {
                int before = crashes.get();
                ensemble.runUntil(() -> crashes.get() > before, ofMinutes(3));
                consumer.kill();
                ensemble.runFor(ofSeconds(15));
                consumer.restart();
            }
            ensemble.runFor(ofSeconds(workSeconds + 15L));
            assertThat(done).containsExactly(0);
            assertThat(crashes).hasValue(crashesNeeded);
            assertThat(ensemble.await(crashing.failed(client).count())).isOne();
        });
    }

    /** Either job may be the first in its queue, and may outlast the other's first turn. */
    @ParameterizedTest
    @CsvSource({"/queue,3,90,100,true", "/queue,3,90,100,false", "/other,3,300,2000,true", "/other,10,90,100,false"})
    void aJobIsNotBlamedForALateCrash(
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
                    assertThat(++crashes).isLessThanOrEqualTo(Math.max(attempts, 6));
                    consumer.kill();
                    ensemble.runFor(ofSeconds(15));
                    consumer.restart();
                }
            }
            assertThat(done).containsExactly(0);
            assertThat(ensemble.await(crashing.failed(client).count())).isOne();
        });
    }

    @Test
    void aLastStartIsNotBlamedForANewJob() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 1));
            List<Integer> started = new ArrayList<>();
            SimulatedProcess consumer = ensemble.start(
                    "a", own -> QUEUE.consume(own, 2, n -> Mono.never().doFirst(() -> started.add(n))));
            for (int crash = 1; crash <= 3; crash++) {
                ensemble.runUntil(() -> started.contains(0));
                if (crash == 3) {
                    ensemble.await(QUEUE.put(client, 1));
                    ensemble.runUntil(() -> started.contains(1), ofMinutes(2));
                }
                consumer.kill();
                started.clear();
                ensemble.runFor(ofSeconds(15));
                consumer.restart();
            }
            ensemble.runUntil(() -> started.contains(0), ofMinutes(2));
        });
    }
}
