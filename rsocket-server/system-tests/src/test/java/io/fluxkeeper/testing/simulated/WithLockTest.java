package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.logOf;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.lock.LockBusyException;
import io.fluxkeeper.client.recipe.lock.LockReentryException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** The work of {@code withLock} runs to its end, unless the lease is lost. */
class WithLockTest {
    private static final DistributedLock LOCK = DistributedLock.of("/lock");

    private final List<String> events = new ArrayList<>();

    private Mono<String> work(String name, Duration length) {
        return Mono.delay(length)
                .thenReturn(name)
                .doFirst(() -> events.add(name + " begins"))
                .doOnCancel(() -> events.add(name + " is cancelled"))
                .doOnNext(result -> events.add(name + " ends"));
    }

    @Test
    void theNextHolderWaitsForWorkWhoseCallerHasCancelled() {
        simulate((ensemble, client) -> {
            Disposable caller =
                    LOCK.withLock(client, fence -> work("a", ofSeconds(30))).subscribe();
            ensemble.runUntil(() -> !events.isEmpty());

            caller.dispose();

            Mono<String> next = LOCK.withLock(ensemble.client(), fence -> work("b", ofSeconds(1)));
            assertThat(ensemble.await(next)).isEqualTo("b");
            assertThat(events).containsExactly("a begins", "a ends", "b begins", "b ends");
            assertThat(ensemble.await(LOCK.line(client).next())).isEmpty();
        });
    }

    @Test
    void aCallerThatCancelsItsWaitLeavesTheQueue() {
        simulate((ensemble, client) -> {
            var lease = ensemble.await(LOCK.acquire(client));

            ensemble.await(
                    LOCK.withLock(client, fence -> work("a", ofSeconds(1))).timeout(ofSeconds(1), Mono.empty()));

            ensemble.await(LOCK.line(client).filter(line -> line.size() == 1).next());
            ensemble.await(lease.release());
            ensemble.runFor(ofSeconds(5));
            assertThat(events).isEmpty();
        });
    }

    @Test
    void aLostLeaseCancelsTheWork() {
        simulate((ensemble, client) -> {
            var result =
                    LOCK.withLock(client, fence -> work("a", ofSeconds(30))).toFuture();
            ensemble.runUntil(() -> !events.isEmpty());

            ensemble.await(client.raw().deleteSubtree("/lock").then());

            assertThatThrownBy(() -> ensemble.await(Mono.fromFuture(result))).isInstanceOf(LeaseLostException.class);
            assertThat(events).containsExactly("a begins", "a is cancelled");
        });
    }

    @Test
    void closingWaitsForTheWorkUpToTheSessionTimeout() {
        simulate((ensemble, client) -> {
            var quick = LOCK.withLock(
                            client, fence -> work("a", client.sessionTimeout().dividedBy(2)))
                    .toFuture();
            var slow = DistributedLock.of("/other")
                    .withLock(client, fence -> work("b", ofSeconds(600)))
                    .toFuture();
            ensemble.runUntil(() -> events.size() == 2);

            ensemble.await(client.close());

            assertThat(quick).isCompletedWithValue("a");
            assertThatThrownBy(() -> ensemble.await(Mono.fromFuture(slow))).isInstanceOf(LeaseLostException.class);
        });
    }

    @Test
    void anOuterRecipeWaitsForTheWork() {
        simulate((ensemble, client) -> {
            DistributedLock outer = DistributedLock.of("/outer");
            ensemble.await(outer.using(client, fence -> LOCK.withLock(client, inner -> work("a", ofSeconds(30))))
                    .take(ofSeconds(1))
                    .then());

            ensemble.await(outer.acquire(client));

            assertThat(events).containsExactly("a begins", "a ends");
        });
    }

    @Test
    void aFailureReachesTheCallerDespiteOnErrorContinueOrElseTheLog() {
        simulate((ensemble, client) -> {
            Mono<Long> failing = LOCK.withLock(
                    client,
                    fence -> Mono.delay(ofSeconds(2))
                            .flux()
                            .map(zero -> 1 / zero)
                            .next());

            assertThatThrownBy(() -> ensemble.await(failing.onErrorContinue((failure, value) -> {})))
                    .isInstanceOf(ArithmeticException.class);
            assertThat(logOf(DistributedLock.class, () -> {
                        ensemble.await(failing.timeout(ofSeconds(1), Mono.empty()));
                        ensemble.await(LOCK.acquire(client));
                    }))
                    .singleElement()
                    .asString()
                    .contains("/lock", "failed after");
        });
    }

    @Test
    void nestingFollowsTheRulesOfUsing() {
        simulate((ensemble, client) -> {
            DistributedLock again =
                    DistributedLock.of(LockSpec.exclusive("/lock").reentrant());

            assertThatThrownBy(() -> ensemble.await(LOCK.withLock(client, fence -> LOCK.withLock(client, Mono::just))))
                    .isInstanceOf(LockReentryException.class);
            Mono<Boolean> sameFence = LOCK.withLock(
                    client,
                    fence -> Work.blocking(
                                    () -> again.withLock(client, Mono::just).toFuture())
                            .flatMap(Mono::fromFuture)
                            .map(inner -> inner.number() == fence.number()));
            assertThat(ensemble.await(sameFence)).isTrue();
        });
    }

    @Test
    void onlyABusyLockFailsWithLockBusyException() {
        simulate((ensemble, client) -> {
            ensemble.await(LOCK.acquire(ensemble.client()));
            for (Duration wait : List.of(Duration.ZERO, ofMillis(500))) {
                assertThatThrownBy(() -> ensemble.await(tryLock(client, wait)))
                        .hasCauseInstanceOf(LockBusyException.class);
            }

            ensemble.killLeader();
            ensemble.runFor(client.sessionTimeout());

            assertThatThrownBy(() -> ensemble.await(tryLock(client, ofMillis(500))))
                    .hasCauseExactlyInstanceOf(TimeoutException.class);
        });
    }

    private static Mono<Object> tryLock(FluxkeeperClient client, Duration wait) {
        return DistributedLock.of(LockSpec.exclusive("/lock").waitAtMost(wait)).withLock(client, fence -> Mono.empty());
    }

    @Test
    void aLockWhoseRequestTimedOutIsAcquiredWithOneLockNode() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.start(
                            "a", options -> options.requestTimeout(Duration.ofMillis(500)), own -> Mono.never())
                    .client();
            ensemble.await(client.at("/lock").put(null));
            ensemble.pause(ensemble.leader(), Duration.ofMillis(800));

            Mono<Long> nodes = DistributedLock.of("/lock")
                    .withLock(client, fence -> client.at("/lock").childNames().count());

            assertThat(ensemble.await(nodes)).isOne();
            assertThat(ensemble.await(client.at("/lock").stat()).cversion())
                    .as("one create and one delete")
                    .isEqualTo(2);
        });
    }
}
