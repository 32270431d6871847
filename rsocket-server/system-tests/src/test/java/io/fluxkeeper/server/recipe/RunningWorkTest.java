package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.partition.PartitionEvent;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.server.fault.FaultyProxy;
import io.fluxkeeper.server.recipe.WorkTest.Recipe;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Only the end of the lease gives a lock away while a thread still runs the code of its work. */
class RunningWorkTest {
    /** How long a test watches for a successor that must not start. */
    private static final Duration BRIEF_WAIT = Duration.ofMillis(200);

    private static final Duration LONG_SESSION = Duration.ofMinutes(1);
    private static final AtomicInteger PATHS = new AtomicInteger();

    @AutoClose
    private static final SinglePeerEnsemble SCENE = new SinglePeerEnsemble();

    private final String path = "/running" + PATHS.incrementAndGet();
    private final Queue<String> events = new ConcurrentLinkedQueue<>();
    private final Semaphore mayReturn = new Semaphore(0);

    @AfterEach
    void unblock() {
        mayReturn.release(Schedulers.DEFAULT_POOL_SIZE);
    }

    /** Ignores interrupts, as a JDBC call does. */
    private String blockingCall() {
        events.add("first");
        mayReturn.acquireUninterruptibly();
        events.add("returned");
        return "done";
    }

    private Mono<String> afterPublishOn(Mono<?> source) {
        return source.publishOn(Schedulers.boundedElastic()).map(_ -> blockingCall());
    }

    private Disposable startSuccessor(Recipe recipe) {
        await().until(mayReturn::hasQueuedThreads);
        return recipe.run(
                        SCENE.lastingClient(LONG_SESSION),
                        path,
                        Mono.<String>never().doFirst(() -> events.add("second")))
                .subscribe();
    }

    private void assertSuccessorWaits(Disposable successor, Duration watched) {
        await().during(watched).until(mayReturn::hasQueuedThreads);
        mayReturn.release();
        await().until(() -> events.size() == 3);
        successor.dispose();
        assertThat(events).containsExactly("first", "returned", "second");
    }

    private static Flux<?> locked(FluxkeeperClient client, String path, Mono<String> work) {
        return DistributedLock.of(path).using(client, _ -> work);
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.recipe.WorkTest#recipes")
    void everyRecipeWaitsForACallThatOutlastsTheCancellation(Recipe recipe) {
        Disposable first = recipe.run(SCENE.lastingClient(LONG_SESSION), path, afterPublishOn(Mono.just(1)))
                .subscribe();
        Disposable second = startSuccessor(recipe);

        first.dispose();

        assertSuccessorWaits(second, BRIEF_WAIT);
    }

    static Stream<Named<Function<RunningWorkTest, Mono<String>>>> waysToBlock() {
        return Stream.of(
                Named.of(
                        "subscribeOn",
                        test -> Mono.fromCallable(test::blockingCall).subscribeOn(Schedulers.boundedElastic())),
                Named.of(
                        "after a signal on a foreign thread",
                        test -> test.afterPublishOn(
                                Mono.create(sink -> Thread.ofPlatform().start(() -> sink.success(1))))),
                Named.of(
                        "a task of its own",
                        test -> Mono.create(
                                sink -> Schedulers.boundedElastic().schedule(() -> sink.success(test.blockingCall())))),
                Named.of(
                        "cache",
                        test -> Mono.fromCallable(test::blockingCall)
                                .subscribeOn(Schedulers.boundedElastic())
                                .cache()),
                Named.of(
                        "share",
                        test -> test.afterPublishOn(Mono.just(1)).flux().share().next()),
                Named.of(
                        "block() in blocking work",
                        test -> Work.blocking(
                                () -> test.afterPublishOn(Mono.just(1)).block())),
                Named.of(
                        "doFinally",
                        test -> Mono.just("done")
                                .hide()
                                .publishOn(Schedulers.boundedElastic())
                                .hide()
                                .doFinally(_ -> test.blockingCall())));
    }

    @ParameterizedTest
    @MethodSource("waysToBlock")
    void aLockWaitsForEveryKindOfTask(Function<RunningWorkTest, Mono<String>> work) {
        Disposable first = locked(SCENE.lastingClient(LONG_SESSION), path, work.apply(this))
                .subscribe();
        Disposable second = startSuccessor(RunningWorkTest::locked);

        first.dispose();

        assertSuccessorWaits(second, BRIEF_WAIT);
    }

    @Test
    void aLockWaitsForABranchThatTheWorkHasAbandoned() {
        CompletableFuture<String> timeout = new CompletableFuture<>();
        locked(
                        SCENE.lastingClient(LONG_SESSION),
                        path,
                        afterPublishOn(Mono.just(1)).or(Mono.fromFuture(timeout)))
                .subscribe();
        Disposable second = startSuccessor(RunningWorkTest::locked);

        timeout.complete("too late");

        assertSuccessorWaits(second, BRIEF_WAIT);
    }

    @Test
    void aLockDoesNotWaitForWhatItsWorkHasOnlyStarted() {
        Mono<String> startsPollers = Mono.<String>fromRunnable(() -> {
                    afterPublishOn(Mono.just(1)).subscribe();
                    Schedulers.boundedElastic().schedule(this::blockingCall);
                    await().until(() -> mayReturn.getQueueLength() == 2);
                })
                .subscribeOn(Schedulers.boundedElastic());

        assertThat(locked(SCENE.lastingClient(LONG_SESSION), path, startsPollers)
                        .then()
                        .toFuture())
                .succeedsWithin(SOON);
        mayReturn.release(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void closingKeepsTheSessionUntilTheWorkHasReturned(boolean withLock) {
        FluxkeeperClient client = SCENE.lastingClient(Duration.ofSeconds(4));
        Flux<?> work = withLock
                ? DistributedLock.of(path)
                        .withLock(client, _ -> afterPublishOn(Mono.just(1)))
                        .flux()
                : locked(client, path, Work.blocking(this::blockingCall));
        work.onErrorComplete().subscribe();
        Disposable second = startSuccessor(RunningWorkTest::locked);

        CompletableFuture<Void> closed = client.close().toFuture();

        assertSuccessorWaits(second, client.sessionTimeout().plusSeconds(1));
        assertThat(closed).succeedsWithin(SOON);
    }

    @Test
    void workThatClosesItsOwnClientDoesNotWaitForItself() {
        FluxkeeperClient client = SCENE.lastingClient(Duration.ofSeconds(2));
        Mono<String> closes = Mono.fromCallable(() -> {
                    client.close().toFuture().join(); // unlike block(), it outlasts the interrupt
                    return blockingCall();
                })
                .subscribeOn(Schedulers.boundedElastic());
        DistributedLock.of(path).withLock(client, _ -> closes).onErrorComplete().subscribe();

        assertSuccessorWaits(startSuccessor(RunningWorkTest::locked), BRIEF_WAIT);
    }

    @Test
    void closingTellsTheHolderOfALeaseAndWaitsForItsRelease() {
        FluxkeeperClient client = SCENE.lastingClient(Duration.ofSeconds(4));
        Lease lease = DistributedLock.of(path).acquire(client).block(SOON);
        Thread.ofPlatform().start(this::blockingCall);
        CompletableFuture<Void> over = lease.over().toFuture();
        Disposable second = startSuccessor(RunningWorkTest::locked);

        assertThat(client.close().toFuture()).succeedsWithin(SOON);

        assertThat(over).isCompleted();
        Thread.ofPlatform().start(() -> {
            await().until(() -> events.contains("returned"));
            lease.close();
        });
        assertSuccessorWaits(second, BRIEF_WAIT);
    }

    @Test
    void closingTellsTheHolderOfAPartitionAndWaitsForItsRelease() {
        FluxkeeperClient client = SCENE.lastingClient(LONG_SESSION);
        Partitions partitions = Partitions.of(path, 1);
        AtomicBoolean gained = new AtomicBoolean();
        partitions
                .join(client, Worker.named("first"))
                .doOnNext(_ -> gained.set(true))
                .ofType(PartitionEvent.Lost.class)
                .publishOn(Schedulers.boundedElastic())
                .doOnNext(_ -> blockingCall())
                .subscribe(lost -> lost.holding().release());
        await().untilTrue(gained);

        CompletableFuture<Void> closed = client.close().toFuture();

        assertSuccessorWaits(
                startSuccessor((other, _, work) -> partitions.work(other, Worker.named("second"), _ -> work)),
                BRIEF_WAIT);
        assertThat(closed).succeedsWithin(SOON);
    }

    @Test
    void theNoticeWaitsNeitherForReactorsThreadsNorForOtherWork() {
        try (FaultyProxy proxy = new FaultyProxy(SCENE.server().clientAddress().port())) {
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(proxy.address())
                    .sessionTimeout(Duration.ofSeconds(10))
                    .connect()
                    .block(SOON);
            Queue<Duration> notices = new ConcurrentLinkedQueue<>();
            for (String name : List.of("/a", "/b")) {
                DistributedLock.of(LockSpec.exclusive(path + name).notice(Duration.ofSeconds(5)))
                        .using(
                                client,
                                _ -> Mono.never()
                                        .doFirst(() -> events.add(name))
                                        .doOnCancel(() -> {
                                            notices.add(client.leaseLeft());
                                            mayReturn.acquireUninterruptibly();
                                        }))
                        .onErrorComplete()
                        .subscribe();
            }
            await().until(() -> events.size() == 2);
            CompletableFuture<Void> computed = new CompletableFuture<>();
            try {
                for (int i = 0; i < Schedulers.DEFAULT_POOL_SIZE; i++) {
                    Schedulers.parallel().schedule(() -> {
                        while (!computed.isDone()) {
                            Thread.onSpinWait();
                        }
                    });
                }

                proxy.hold(true);

                await().until(() -> notices.size() == 2);
                assertThat(notices).allMatch(Duration::isPositive);
            } finally {
                computed.complete(null);
                mayReturn.release(2);
                proxy.heal();
                client.close().block(SOON);
            }
        }
    }
}
