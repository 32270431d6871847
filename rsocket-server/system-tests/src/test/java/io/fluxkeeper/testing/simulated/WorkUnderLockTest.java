package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.Outcome;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.lock.LockReentryException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** What belongs to the work under a lock, and how that work ends. */
class WorkUnderLockTest {
    private static final DistributedLock LOCK = DistributedLock.of("/lock");

    private static <T> Mono<T> crash(Object input) {
        throw new ExceptionInInitializerError("broken");
    }

    static Stream<Function<FluxkeeperClient, Publisher<?>>> fatalWork() {
        return Stream.of(
                client -> client.at("/").get().map(WorkUnderLockTest::crash),
                client -> client.at("/a").set(1).onErrorResume(WorkUnderLockTest::crash),
                client -> client.at("/a").put(1).flatMap(WorkUnderLockTest::crash),
                client -> client.observe(ObserveSpec.subtree("/").includingData())
                        .next()
                        .flatMap(WorkUnderLockTest::crash),
                client -> client.at("/").children().next().flatMap(WorkUnderLockTest::crash),
                client -> Work.blocking(() -> 1).flatMap(WorkUnderLockTest::crash),
                client -> Work.withCleanup(Mono.just(1), client.at("/").get().map(WorkUnderLockTest::crash)));
    }

    @ParameterizedTest
    @MethodSource("fatalWork")
    void aFatalErrorFailsTheWorkAndReleasesTheLock(Function<FluxkeeperClient, Publisher<?>> work) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();

            assertThatThrownBy(() -> ensemble.await(
                            LOCK.using(client, fence -> work.apply(client)).then()))
                    .hasCauseInstanceOf(ExceptionInInitializerError.class);
            ensemble.await(LOCK.acquire(client));
        });
    }

    /** The {@code block()} calls of blocking work are such subscribers too. */
    @Test
    void aFatalErrorReachesASubscriberOutsideAnyWork() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            Mono<?> read = client.at("/").get();

            for (Mono<?> call :
                    List.of(read, read.flatMap(first -> read), client.at("/a").put(1), LOCK.acquire(client))) {
                assertThatThrownBy(() -> ensemble.await(call.map(WorkUnderLockTest::crash)))
                        .hasCauseInstanceOf(ExceptionInInitializerError.class);
            }
            ensemble.await(LOCK.acquire(client));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSubscribersOfASinkWaitForTheWorkThatEmits(boolean reentrant) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            DistributedLock lock =
                    reentrant ? DistributedLock.of(LockSpec.exclusive("/lock").reentrant()) : LOCK;
            Set<Long> grants = new HashSet<>();
            Flux<Boolean> use = lock.using(client, fence -> Mono.just(grants.add(fence.number())));
            Sinks.Many<Integer> events = Sinks.many().multicast().directBestEffort();
            CompletableFuture<Integer> future = new CompletableFuture<>();
            events.asFlux().flatMap(event -> use).subscribe();
            events.asFlux().subscribe(event -> use.subscribe());
            Mono.fromFuture(future).thenMany(use).subscribe();

            ensemble.await(lock.using(
                            client,
                            fence -> Work.blocking(() -> {
                                grants.add(fence.number());
                                events.tryEmitNext(1);
                                future.complete(1);
                                return Mono.just(2)
                                        .doOnNext(events::tryEmitNext)
                                        .subscribe();
                            }))
                    .then());

            ensemble.runUntil(() -> grants.size() == 6);
        });
    }

    @Test
    void blockingWorkCanQueueItsSuccessor() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();

            CompletableFuture<Lease> next = ensemble.await(LOCK.using(
                            client,
                            fence -> Work.blocking(() -> LOCK.acquire(client).toFuture()))
                    .single());

            assertThat(ensemble.await(Mono.fromFuture(next)).left()).isPositive();
        });
    }

    @Test
    void anotherBuilderIsFencedToo() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.start("a", options -> options.root("/app"), own -> Mono.never())
                    .client();
            Lease lease = ensemble.await(LOCK.acquire(client));
            List<Mono<Outcome>> writes = Stream.of(client, client.withoutRoot())
                    .map(view -> lease.fence().run(given -> view.multi().set("/", "x")))
                    .toList();

            writes.forEach(write ->
                    assertThat(ensemble.await(write).stat(0).dataLength()).isOne());
            ensemble.await(lease.release());
            writes.forEach(
                    write -> assertThatThrownBy(() -> ensemble.await(write)).isInstanceOf(LeaseLostException.class));
        });
    }

    @Test
    void workCanHandleAnErrorThatIsSignalled() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            Flux<Object> failing = Flux.range(0, 2)
                    .flatMap(n ->
                            Mono.error(new NoClassDefFoundError("optional")).hide());
            FluxkeeperClient client = ensemble.client();

            assertThat(ensemble.await(LOCK.using(client, fence -> failing.onErrorReturn("handled"))
                            .single()))
                    .isEqualTo("handled");
            assertThatThrownBy(() ->
                            ensemble.await(LOCK.using(client, fence -> failing).then()))
                    .hasCauseInstanceOf(NoClassDefFoundError.class);
        });
    }

    @Test
    void workThatAwaitsItsOwnLockThroughAFutureFails() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            Mono<Lease> nested =
                    Work.blocking(() -> LOCK.acquire(client).toFuture()).flatMap(Mono::fromFuture);

            assertThatThrownBy(() ->
                            ensemble.await(LOCK.using(client, fence -> nested).then()))
                    .isInstanceOf(LockReentryException.class);
        });
    }

    @Test
    void workThatMayAwaitItsOwnLockIsReported() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            Mono<Lease> nested =
                    Work.blocking(() -> LOCK.acquire(client).subscribe()).then(Mono.never());

            assertThat(Jobs.logOf(
                            DistributedLock.class,
                            () -> ensemble.await(LOCK.using(client, fence -> nested)
                                    .take(Duration.ofSeconds(20))
                                    .then())))
                    .singleElement()
                    .asString()
                    .contains("/lock", "deadlock");
        });
    }
}
