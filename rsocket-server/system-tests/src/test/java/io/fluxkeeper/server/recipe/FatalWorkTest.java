package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.support.RunningWork;
import io.fluxkeeper.server.SinglePeerEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** An error that Reactor rethrows on another thread fails the work that it has broken, and no other. */
class FatalWorkTest {
    private static final int ROUNDS = 50_000;
    private static final Mono<Long> LATER = Mono.delay(Duration.ofMillis(1));
    private static final DistributedLock LOCK = DistributedLock.of("/lock");

    @AutoClose
    private static final SinglePeerEnsemble SCENE = new SinglePeerEnsemble();

    private final FluxkeeperClient client = SCENE.lastingClient(Duration.ofSeconds(20));

    private static <T> Mono<T> crash(Object input) {
        throw new ExceptionInInitializerError("broken");
    }

    static Stream<Publisher<?>> fatalWork() {
        Scheduler pool = Schedulers.boundedElastic();
        // The wrapper stands for the hook of a tracing library, which may see each task first.
        Scheduler wrapping = new Scheduler() {
            @Override
            public Disposable schedule(Runnable task) {
                return pool.schedule(() -> task.run());
            }

            @Override
            public Scheduler.Worker createWorker() {
                return pool.createWorker();
            }
        };
        CompletableFuture<Long> future = new CompletableFuture<>();
        return Stream.of(
                Mono.fromCallable(() -> crash(1)).subscribeOn(pool),
                Mono.fromCallable(() -> crash(1)).subscribeOn(wrapping),
                Mono.defer(() -> crash(1)).subscribeOn(pool),
                Mono.empty().subscribeOn(pool).then(Mono.defer(() -> crash(1))),
                LATER.flatMap(FatalWorkTest::crash),
                LATER.publishOn(pool).flatMap(FatalWorkTest::crash),
                Flux.range(0, 2).publishOn(pool).switchMap(FatalWorkTest::crash),
                Flux.range(0, 2).parallel(2).runOn(pool).reduce((a, b) -> a).flatMap(FatalWorkTest::crash),
                // The buffer's timer can fire before it has the first value, so more must follow.
                Flux.interval(Duration.ofMillis(10))
                        .bufferTimeout(Integer.MAX_VALUE, Duration.ofMillis(1))
                        .next()
                        .flatMap(FatalWorkTest::crash),
                Mono.never().timeout(Duration.ofMillis(1)).onErrorResume(FatalWorkTest::crash),
                Mono.fromFuture(future).flatMap(FatalWorkTest::crash).and(LATER.map(future::complete)));
    }

    @ParameterizedTest
    @MethodSource("fatalWork")
    void theWorkFailsAndItsLockIsReleased(Publisher<?> work) {
        assertThatThrownBy(() -> LOCK.using(client, fence -> work).blockLast(SOON))
                .hasCauseInstanceOf(ExceptionInInitializerError.class);
        assertThat(LOCK.using(client, Mono::just).blockLast(SOON)).isNotNull();
    }

    @Test
    void anErrorFailsTheInnermostWorkThatStillRuns() {
        DistributedLock inner = DistributedLock.of("/inner");
        Flux<Object> handled = inner.<Object>using(client, fence -> LATER.map(FatalWorkTest::crash))
                .onErrorReturn("handled");
        assertThat(LOCK.using(client, fence -> handled).blockLast(SOON)).isEqualTo("handled");

        theWorkFailsAndItsLockIsReleased(
                inner.using(client, fence -> LATER).next().flatMap(FatalWorkTest::crash));
    }

    @Test
    void theRestOfTheWorkStopsBeforeTheLockIsReleased() {
        AtomicReference<Long> holders = new AtomicReference<>();
        Mono<Void> cleanup = LATER.then(client.at("/lock").childNames().count())
                .doOnNext(holders::set)
                .then();

        theWorkFailsAndItsLockIsReleased(
                Mono.when(Work.withCleanup(Mono.never(), cleanup), LATER.flatMap(FatalWorkTest::crash)));
        assertThat(holders).hasValue(1L);
    }

    @Test
    void anErrorInATaskThatFollowsACallFailsTheWork() {
        Mono<Object> task = Mono.defer(() -> crash(1)).subscribeOn(Schedulers.boundedElastic());

        for (Mono<?> call : List.of(
                client.at("/").get(),
                client.at("/a").put(1),
                client.observe(ObserveSpec.subtree("/").includingData()).next(),
                Work.blocking(() -> 1),
                DistributedLock.of("/inner").acquire(client))) {
            theWorkFailsAndItsLockIsReleased(call.then(task));
        }
    }

    @Test
    void anErrorInASeparateSubscriptionDoesNotFailTheWork() {
        Mono<String> work = Mono.defer(() -> {
            Mono.fromCallable(() -> crash(1)).subscribeOn(Schedulers.single()).subscribe();
            return Mono.fromCallable(() -> "done").subscribeOn(Schedulers.single());
        });

        assertThat(LOCK.using(client, fence -> work).blockLast(SOON)).isEqualTo("done");
    }

    @Test
    void theTasksOfTheWorksSubscriberAreNotTheWorks() {
        Mono<Boolean> marked =
                Mono.fromCallable(() -> RunningWork.current() != null).subscribeOn(Schedulers.single());

        assertThat(LOCK.using(client, fence -> marked.concatWith(Mono.never()))
                        .flatMap(inside -> marked.map(outside -> List.of(inside, outside)))
                        .blockFirst(SOON))
                .containsExactly(true, false);
    }

    private static Mono<Void> loop(int round, CompletableFuture<Void> far) {
        return Mono.fromCallable(() -> round + 1)
                .subscribeOn(Schedulers.single())
                .flatMap(next -> next == ROUNDS && far.complete(null) ? Mono.never() : loop(next, far));
    }

    @Test
    void aRecursiveLoopDoesNotOverflowTheStackInsideOrOutsideWork() {
        CompletableFuture<Void> inside = new CompletableFuture<>();
        CompletableFuture<Void> outside = new CompletableFuture<>();
        LOCK.using(client, Mono::just).blockLast(SOON);

        loop(0, outside).subscribe();
        // Cancelling so long a chain would overflow the stack in Reactor itself.
        DistributedLock.of("/loop")
                .using(client, fence -> Mono.fromFuture(() -> loop(0, inside).toFuture(), true))
                .onErrorComplete()
                .subscribe();

        assertThat(CompletableFuture.allOf(outside, inside)).succeedsWithin(SOON);
    }
}
