package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RecipeException;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.Lease;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** No way of ending a lock leaves a holder, a waiter or a path behind. */
class LockCleanupTest {
    private static final DistributedLock LOCK = DistributedLock.of("/locks/a");

    private static long znodesBelowLocks(SimulatedEnsemble ensemble) {
        ensemble.runFor(ofSeconds(10));
        return ensemble.await(ensemble.client().at("/locks").subtree().count()) - 1;
    }

    @Test
    void aTimeoutThatFiresDuringTheGrantReleasesTheLock() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            Sinks.Empty<Void> timer = Sinks.empty();
            Mono<Lease> late = LOCK.acquire(ensemble.client())
                    .doOnNext(lease -> timer.tryEmitEmpty())
                    .timeout(timer.asMono());

            assertThatThrownBy(() -> ensemble.await(late)).hasCauseInstanceOf(TimeoutException.class);
            assertThat(znodesBelowLocks(ensemble)).isZero();
        });
    }

    @Test
    void aSubscriberThatCancelsAfterTakingTheLeaseKeepsTheLock() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            Lease lease = ensemble.await(LOCK.acquire(ensemble.client())
                    .timeout(ofSeconds(5))
                    .flux()
                    .hide()
                    .next());

            assertThat(znodesBelowLocks(ensemble)).isEqualTo(2);
            assertThat(lease.left()).isPositive();
        });
    }

    @Test
    void aKilledProcessLeavesNoPaths() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            SimulatedProcess process = ensemble.start(
                    "a",
                    client -> Flux.range(0, 1_000)
                            .flatMap(n -> DistributedLock.of("/locks/user-" + n + "/profile")
                                    .using(client, fence -> Mono.empty()))
                            .then(LOCK.acquire(client)));
            ensemble.runUntil(process::isDone);
            process.kill();

            assertThat(znodesBelowLocks(ensemble)).isZero();
        });
    }

    @Test
    void closingWhileHoldingLocksLeavesNoPaths() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(Flux.range(0, 100)
                    .flatMap(n -> DistributedLock.of("/locks/" + n).acquire(client))
                    .then(client.close()));

            assertThat(znodesBelowLocks(ensemble)).isZero();
        });
    }

    @Test
    void workThatTakesItsOwnLockFailsInsteadOfWaiting() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            Mono<Void> nested = LOCK.using(
                            client,
                            outer -> DistributedLock.of("/locks/b")
                                    .using(client, middle -> LOCK.using(client, inner -> Mono.empty())))
                    .then();

            assertThatThrownBy(() -> ensemble.await(nested))
                    .isInstanceOf(RecipeException.class)
                    .hasMessageContaining("/locks/a")
                    .hasMessageContaining("wait for itself");
            assertThat(znodesBelowLocks(ensemble)).isZero();
        });
    }

    @Test
    void workWhoseCancellationThrowsKeepsTheLockOnlyUntilItEnds() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            Sinks.Empty<Void> end = Sinks.empty();
            Mono<Void> work = end.asMono().doOnCancel(() -> {
                throw new NoClassDefFoundError("Missing");
            });
            Disposable holder = LOCK.using(ensemble.client(), fence -> work).subscribe();
            ensemble.runUntil(() -> end.currentSubscriberCount() == 1);

            Throwable thrown = catchThrowable(holder::dispose);
            assertThat(znodesBelowLocks(ensemble)).isEqualTo(2);

            end.tryEmitEmpty();
            assertThat(znodesBelowLocks(ensemble)).isZero();
            assertThat(thrown).isNull();
        });
    }

    static Stream<Function<Fence, Publisher<Object>>> fatalWork() {
        Callable<Object> fatal = () -> {
            throw new NoClassDefFoundError("Missing");
        };
        return Stream.of(fence -> Work.blocking(fatal), fence -> Mono.fromCallable(fatal), fence -> {
            throw new NoClassDefFoundError("Missing");
        });
    }

    @ParameterizedTest
    @MethodSource("fatalWork")
    void anErrorOfTheJvmInTheWorkReleasesTheLock(Function<Fence, Publisher<Object>> work) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            assertThatThrownBy(() ->
                            ensemble.await(LOCK.using(ensemble.client(), work).then()))
                    .isInstanceOf(IllegalStateException.class)
                    .hasCauseInstanceOf(NoClassDefFoundError.class);
            assertThat(znodesBelowLocks(ensemble)).isZero();
        });
    }
}
