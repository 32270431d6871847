package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.leader.Term;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockReentryException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.QueueFullException;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.testing.simulated.SimulatedProcess;
import io.fluxkeeper.testing.simulated.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** No recipe lets another client start while the first one's work is still stopping. */
class WorkTest {
    private static final Simulation ONCE = Simulation.peers(1).seed(1);
    private static final AtomicInteger PATHS = new AtomicInteger();

    @AutoClose
    private static final SinglePeerEnsemble SCENE = new SinglePeerEnsemble();

    interface Recipe {
        Flux<?> run(FluxkeeperClient client, String path, Mono<String> work);
    }

    private final Queue<String> events = new ConcurrentLinkedQueue<>();

    static Stream<Named<Recipe>> recipes() {
        return Stream.of(
                Named.of(
                        "lock", (client, path, work) -> DistributedLock.of(path).using(client, fence -> work)),
                Named.of("election", (client, path, work) -> Election.of(path).lead(client, term -> work)),
                Named.of(
                        "nested",
                        (client, path, work) -> Election.of(path)
                                .lead(
                                        client,
                                        term -> DistributedLock.of(path + "-"
                                                        + term.fence().number())
                                                .using(client, fence -> work))),
                Named.of(
                        "partitions",
                        (client, path, work) ->
                                Partitions.of(path, 1).work(client, Worker.named("w"), holding -> work)),
                Named.of("queue", (client, path, work) -> {
                    SharedQueue<String> queue =
                            SharedQueue.of(path, String.class).capacity(1);
                    return queue.put(client, "a")
                            .onErrorComplete(QueueFullException.class)
                            .thenMany(queue.consume(client, 1, element -> work));
                }),
                Named.of("tasks", (client, path, work) -> {
                    Tasks<String, String> tasks = Tasks.of(path, String.class, String.class);
                    return tasks.submit(client, List.of("a"))
                            .onErrorComplete(NodeExistsException.class)
                            .thenMany(tasks.work(client, Worker.named("w"), task -> work));
                }));
    }

    private Mono<String> endless(String event) {
        return Mono.<String>never().doFirst(() -> events.add(event));
    }

    private Mono<String> slowToStop() {
        return Work.withCleanup(
                endless("first"),
                Mono.defer(() -> Mono.delay(Duration.ofSeconds(1))).doOnNext(done -> events.add("cleaned")));
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void releaseWaitsUntilBlockingWorkHasReturned(Recipe recipe) {
        String path = "/blocking" + PATHS.incrementAndGet();
        Semaphore cleanup = new Semaphore(0);
        Disposable first = recipe.run(SCENE.lastingClient(Duration.ofMinutes(1)), path, Work.blocking(() -> {
                    try {
                        events.add("first");
                        new CountDownLatch(1).await();
                        return "never";
                    } finally {
                        cleanup.acquireUninterruptibly();
                        events.add("cleaned");
                    }
                }))
                .subscribe();
        await().until(() -> events.contains("first"));
        Disposable second = recipe.run(SCENE.lastingClient(Duration.ofMinutes(1)), path, endless("second"))
                .subscribe();

        first.dispose();
        await().during(Duration.ofMillis(200)).until(cleanup::hasQueuedThreads);
        cleanup.release();

        await().until(() -> events.size() == 3);
        second.dispose();
        assertThat(events).containsExactly("first", "cleaned", "second");
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void cancellingWaitsForTheCleanup(Recipe recipe) {
        handOver(recipe, slowToStop(), (client, first) -> first.dispose(), "first", "cleaned", "second");
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void closingTheClientWaitsForTheCleanup(Recipe recipe) {
        handOver(recipe, slowToStop(), (client, first) -> client.close().subscribe(), "first", "cleaned", "second");
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void cleanupThatHangsIsCancelledBeforeTheRelease(Recipe recipe) {
        Mono<String> work = Work.withCleanup(endless("first"), Mono.never().doOnCancel(() -> events.add("cancelled")));
        handOver(recipe, work, (client, first) -> first.dispose(), "first", "cancelled", "second");
    }

    private void handOver(
            Recipe recipe, Mono<String> work, BiConsumer<FluxkeeperClient, Disposable> stop, String... expected) {
        ONCE.run(ensemble -> {
            events.clear();
            FluxkeeperClient client = ensemble.client();
            Disposable first = recipe.run(client, "/a", work).onErrorComplete().subscribe();
            ensemble.runUntil(() -> events.contains("first"));
            ensemble.start("second", other -> recipe.run(other, "/a", endless("second")));
            ensemble.runFor(Duration.ofSeconds(1));
            stop.accept(client, first);
            ensemble.runUntil(() -> events.contains("second"));
            assertThat(events).containsExactly(expected);
        });
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void cleanupEndsWithTheLease(Recipe recipe) {
        ONCE.run(ensemble -> {
            events.clear();
            Mono<String> work =
                    Work.withCleanup(endless("first"), endless("cleaning").doOnCancel(() -> events.add("cancelled")));
            SimulatedProcess first = ensemble.start(
                    "first", client -> recipe.run(client, "/a", work).onErrorComplete());
            ensemble.runUntil(() -> events.contains("first"));
            ensemble.start("second", client -> recipe.run(client, "/a", endless("second")));
            first.cutOff();
            ensemble.runUntil(() -> events.contains("second"));
            assertThat(events).containsExactly("first", "cleaning", "cancelled", "second");
        });
    }

    @Test
    void partitionMovesToANewWorkerAfterTheCleanup() {
        ONCE.run(ensemble -> {
            events.clear();
            Partitions parts = Partitions.of("/a", 2);
            ensemble.start("a", client -> parts.work(client, Worker.named("a"), holding -> slowToStop()));
            ensemble.runUntil(() -> events.size() == 2);
            ensemble.start("b", client -> parts.work(client, Worker.named("b"), holding -> endless("second")));
            ensemble.runUntil(() -> events.contains("second"));
            assertThat(events).containsExactly("first", "first", "cleaned", "second");
        });
    }

    @Test
    void resigningWaitsForTheCleanup() {
        AtomicReference<Term> term = new AtomicReference<>();
        Recipe election =
                (client, path, work) -> Election.of(path).lead(client, begun -> work.doFirst(() -> term.set(begun)));
        handOver(
                election,
                slowToStop(),
                (client, first) -> term.get().resign().subscribe(),
                "first",
                "cleaned",
                "second");
    }

    @Test
    void blockingWorkThatWaitsForItsOwnLockFailsOrReenters() {
        FluxkeeperClient client = SCENE.lastingClient(Duration.ofMinutes(1));
        LockSpec spec = LockSpec.exclusive("/own");
        Function<LockSpec, Flux<Boolean>> nested = inner -> DistributedLock.of(spec)
                .using(
                        client,
                        outer -> Work.blocking(() -> DistributedLock.of(inner)
                                .using(client, fence -> Mono.just(fence == outer))
                                .blockLast()));

        assertThatThrownBy(() -> nested.apply(spec).blockLast(SOON)).isInstanceOf(LockReentryException.class);
        assertThat(nested.apply(spec.reentrant()).blockLast(SOON)).isTrue();
    }

    @Test
    void aFatalErrorOnAnotherThreadFailsTheWork() {
        FluxkeeperClient client = SCENE.lastingClient(Duration.ofMinutes(1));
        Function<Object, Object> crash = value -> {
            throw new ExceptionInInitializerError("broken");
        };

        for (Mono<Object> work : List.of(
                Mono.delay(Duration.ofMillis(1)).map(crash),
                Work.<Object>blocking(() -> client.at("/").get().map(crash).block()))) {
            assertThatThrownBy(() -> DistributedLock.of("/fatal")
                            .using(client, fence -> work)
                            .blockLast(SOON))
                    .hasCauseInstanceOf(ExceptionInInitializerError.class);
        }
    }

    @Test
    void blockingWorkReentersFromItsOwnCallbacks() {
        FluxkeeperClient client = SCENE.lastingClient(Duration.ofMinutes(1));
        DistributedLock lock =
                DistributedLock.of(LockSpec.exclusive("/callbacks").reentrant());
        Function<Integer, CompletableFuture<Integer>> nested =
                n -> lock.using(client, fence -> Mono.just(n)).single().toFuture();

        for (Mono<Integer> work : List.of(
                Work.blocking(() ->
                        CompletableFuture.completedFuture(1).thenCompose(nested).get()),
                Work.blocking(
                        () -> Flux.range(0, 2).map(n -> nested.apply(n).join()).blockLast()))) {
            assertThat(lock.using(client, fence -> work).blockLast(SOON)).isOne();
        }
    }
}
