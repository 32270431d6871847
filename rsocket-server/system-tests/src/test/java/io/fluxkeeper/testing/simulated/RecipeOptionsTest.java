package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.logOf;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.inspect.LockReader;
import io.fluxkeeper.client.inspect.ZnodeLister;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockReentryException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.partition.Share;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.QueueFullException;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.TaskOutcome;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.client.recipe.work.QueueConsumer;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Re-entry, time limits, repeated runs, commit writes, and the limits under which queues must keep moving. */
@Tag("slow")
class RecipeOptionsTest {
    private static final Tasks<Integer, Integer> RUN = Tasks.of("/run", Integer.class, Integer.class);
    private static final SharedQueue<Integer> QUEUE = SharedQueue.of("/queue", Integer.class);
    private static final Worker WORKER = Worker.named("a");

    private static void simulate(BiConsumer<SimulatedEnsemble, FluxkeeperClient> scenario) {
        Simulation.peers(3).seed(1).run(ensemble -> scenario.accept(ensemble, ensemble.client()));
    }

    @Test
    void aReentryKeepsTheLockAfterTheOuterUseHasEnded() {
        simulate((ensemble, client) -> {
            DistributedLock lock =
                    DistributedLock.of(LockSpec.exclusive("/lock").reentrant());
            Lease inner = ensemble.await(lock.using(
                            client, outer -> lock.acquire(client).filter(lease -> lease.fence() == outer))
                    .single());
            assertThat(ensemble.await(lock.line(client).next())).hasSize(1);

            ensemble.await(inner.release());
            assertThat(ensemble.await(lock.line(client).next())).isEmpty();
        });
    }

    @Test
    void aNestedReaderDoesNotWaitBehindAWriterAndCannotUpgrade() {
        simulate((ensemble, client) -> {
            DistributedLock read = DistributedLock.of(LockSpec.shared("/lock"));
            DistributedLock write =
                    DistributedLock.of(LockSpec.exclusive("/lock").reentrant());
            Mono<Long> writerArrives = Mono.delay(ofSeconds(1))
                    .doFirst(() -> write.using(client, fence -> Mono.empty()).subscribe());

            assertThat(ensemble.await(read.using(
                                    client, outer -> writerArrives.thenMany(read.using(client, inner -> Mono.just(1))))
                            .single()))
                    .isOne();
            assertThatThrownBy(() -> ensemble.await(
                            read.using(client, outer -> write.acquire(client)).then()))
                    .isInstanceOf(LockReentryException.class);
        });
    }

    @Test
    void aTaskOverItsTimeLimitFailsAndCanBeRunAgain() {
        simulate((ensemble, client) -> {
            ensemble.await(RUN.timeLimit(ofSeconds(3)).submit(client, List.of(5, 0, 7)));
            ensemble.await(
                    RUN.work(client, WORKER, task -> task.input() == 0 ? Mono.never() : Mono.just(task.input())));
            assertThat(ensemble.await(RUN.outcomes(client).collectList()))
                    .containsExactly(
                            new TaskOutcome<>(0, 5, null),
                            new TaskOutcome<>(
                                    1,
                                    null,
                                    "java.util.concurrent.TimeoutException: the work exceeded its time limit of 3000 ms"),
                            new TaskOutcome<>(2, 7, null));

            assertThat(ensemble.await(RUN.retryFailed(client))).isOne();
            assertThat(ensemble.await(
                            RUN.outcomesSoFar(client).map(TaskOutcome::number).collectList()))
                    .containsExactly(0, 2);
            ensemble.await(RUN.work(client, WORKER, task -> Mono.just(100 + task.failures())));
            assertThat(ensemble.await(RUN.results(client).collectList())).containsExactly(5, 100, 7);
        });
    }

    @Test
    void aTaskThatKillsItsWorkersIsSetAside() {
        simulate((ensemble, client) -> {
            ensemble.await(RUN.submit(client, List.of(1)));
            AtomicInteger starts = new AtomicInteger();
            SimulatedProcess worker = ensemble.start(
                    "a",
                    own -> RUN.work(own, WORKER, task -> Mono.<Integer>never().doFirst(starts::incrementAndGet)));
            for (int kills = 0; kills < 20; kills++) {
                int before = kills;
                ensemble.runUntil(() -> starts.get() > before);
                worker.restart();
            }

            assertThat(ensemble.await(RUN.outcomes(client).single()).failure()).contains("started 20 times");
            assertThat(starts).hasValue(20);
        });
    }

    @Test
    void aDrainingWorkerFinishesWithinItsGraceAndGivesTheRestBack() {
        simulate((ensemble, client) -> {
            ensemble.await(RUN.submit(client, List.of(3, 100, 1)));
            Worker leaving = WORKER.concurrency(2).grace(ofSeconds(5)).drainWhen(Mono.delay(ofSeconds(2)));
            SimulatedProcess first = ensemble.start(
                    "a",
                    own -> RUN.work(
                            own,
                            leaving,
                            task -> Mono.delay(ofSeconds(task.input())).thenReturn(-1)));
            ensemble.runFor(ofSeconds(1));
            assertThat(ensemble.await(RUN.shares(client).next())).containsExactly(new Share("a", Set.of(0, 1)));
            ensemble.runUntil(first::isDone);

            ensemble.await(RUN.work(client, WORKER, task -> Mono.just(task.failures())));
            assertThat(ensemble.await(RUN.results(client).collectList())).containsExactly(-1, 0, 0);
        });
    }

    @Test
    void aRejectedCommitWriteFailsOnlyItsElement() {
        simulate((ensemble, client) -> {
            ensemble.await(
                    Flux.just(1, 1, 2).concatMap(n -> QUEUE.put(client, n)).then());
            Flux<Integer> results = QUEUE.attempts(1).process(client, 1, delivery -> {
                delivery.onCommit(multi -> multi.create("/done-" + delivery.value(), null, CreateMode.PERSISTENT));
                return Mono.just(delivery.value());
            });

            assertThat(ensemble.await(results.take(2).collectList())).containsExactly(1, 2);
            assertThat(ensemble.await(QUEUE.failed(client).single()).reason()).contains("NODE_EXISTS");
        });
    }

    @Test
    void aSubscriberWithoutDemandStopsTheClaims() {
        simulate((ensemble, client) -> {
            ensemble.await(
                    Flux.range(0, 10).concatMap(n -> QUEUE.put(client, n)).then());
            QUEUE.consume(client, 2, Mono::just)
                    .concatMap(first -> Mono.never(), 0)
                    .subscribe();
            ensemble.runFor(ofSeconds(10));

            assertThat(ensemble.await(QUEUE.size(client))).isEqualTo(10 - 1 - 2);
        });
    }

    @Test
    void aQueueThatFillsItsQuotaCanBeEmptied() {
        simulate((ensemble, client) -> {
            ensemble.await(QUEUE.put(client, 0)
                    .then(client.admin().setQuota("/queue", new QuotaLimits(null, null, 7L, null))));
            assertThatThrownBy(() -> ensemble.await(Flux.range(1, 9)
                            .concatMap(n -> QUEUE.put(client, n))
                            .then()))
                    .hasMessageContaining("QUOTA_EXCEEDED");

            assertThat(ensemble.await(
                            QUEUE.consume(client, 1, Mono::just).take(3).collectList()))
                    .containsExactly(0, 1, 2);
        });
    }

    @Test
    void concurrentPutsNeverExceedTheCapacity() {
        simulate((ensemble, client) -> {
            ensemble.await(Flux.range(0, 50)
                    .flatMap(n -> QUEUE.capacity(5).put(client, n).onErrorComplete(QueueFullException.class))
                    .then());

            assertThat(ensemble.await(QUEUE.size(client))).isEqualTo(5);
        });
    }

    @Test
    void concurrentAdditionsApplyInOrder() {
        simulate((ensemble, client) -> assertThat(ensemble.await(Flux.range(0, 200)
                        .flatMapSequential(n -> Counter.of("/new/counter").add(client, 1))
                        .collectList()))
                .isEqualTo(LongStream.rangeClosed(1, 200).boxed().toList()));
    }

    @Test
    void thousandsOfHoldersAndWaitersResumeAtAnotherPeer() {
        simulate((ensemble, observer) -> {
            List<Lease> leases = new ArrayList<>();
            SimulatedProcess process = ensemble.start(
                    "a",
                    options -> options.sessionTimeout(ofSeconds(10)),
                    client -> Flux.range(0, 3_000)
                            .flatMap(n -> DistributedLock.of("/locks/" + n / 2).acquire(client), 3_000)
                            .doOnNext(leases::add));
            ensemble.runUntil(() -> leases.size() == 1_500);
            process.breakConnections();
            ensemble.runFor(ofSeconds(2));
            assertThat(leases).hasSize(1_500).allMatch(lease -> !lease.left().isZero());

            ensemble.await(observer.at(leases.get(0).fence().checks().get(0).target())
                    .delete()
                    .then(leases.get(0).over()));
            ensemble.await(Flux.fromIterable(List.copyOf(leases))
                    .flatMap(Lease::release)
                    .then());
            ensemble.runUntil(process::isDone);
        });
    }

    @Test
    void deletingAClaimCancelsOnlyItsWork() {
        simulate((ensemble, operator) -> {
            List<Integer> cancelled = new ArrayList<>();
            ensemble.start(
                    "a",
                    options -> options.root("/app"),
                    client -> QUEUE.put(client, 0)
                            .then(QUEUE.put(client, 1))
                            .thenMany(QUEUE.consume(client, 2, n -> Mono.never().doOnCancel(() -> cancelled.add(n)))));
            ensemble.runFor(ofSeconds(1));
            ensemble.await(operator.at("/app/queue/claims/500-0000000001").delete());
            ensemble.runFor(ofSeconds(1));

            assertThat(cancelled).containsExactly(1);
        });
    }

    @Test
    void mixingUpALockAndItsNodeIsAnError() {
        simulate((ensemble, client) -> {
            Fence fence =
                    ensemble.await(DistributedLock.of("/lock").acquire(client)).fence();
            Zxid token = new Zxid(fence.number());
            for (Operation wrong : List.of(
                    new RecipeOperation.Held(ZnodePath.of("/lock"), token),
                    new RecipeOperation.Unlock(
                            ZnodePath.of(fence.checks().get(0).target()), token))) {
                assertThatThrownBy(() -> ensemble.await(client.raw().multi(List.of(wrong))))
                        .isInstanceOf(BadRequestException.class);
            }
        });
    }

    @Test
    void aTransactionCannotLockOnePathTwice() {
        simulate((ensemble, client) -> {
            Operation lock = new RecipeOperation.Lock(ZnodePath.of("/lock"), LockKind.SHARED, 1, 1, null);
            assertThatThrownBy(() -> ensemble.await(client.raw().multi(List.of(lock, lock))))
                    .isInstanceOf(BadRequestException.class)
                    .hasMessageContaining("twice");
            ensemble.await(client.at("/later").put("the session still writes"));
        });
    }

    @Test
    void aFlakyTaskDoesNotWaitForABusyWorker() {
        simulate((ensemble, client) -> {
            ensemble.await(RUN.submit(client, List.of(0, 1)));
            for (String name : List.of("a", "b")) {
                ensemble.start(
                        name,
                        own -> RUN.work(
                                own,
                                WORKER.concurrency(1),
                                task -> task.input() == 0 ? Mono.never() : Mono.just(1 / (task.failures() / 2))));
            }
            ensemble.runFor(ofSeconds(8));

            assertThat(ensemble.await(RUN.progress(client).next()).done()).isOne();
        });
    }

    @Test
    void permitsObeyTheStrictestPredecessor() {
        simulate((ensemble, client) -> {
            DistributedLock permit = DistributedLock.of(LockSpec.permits("/pool", 1, 3));
            for (LockSpec first :
                    List.of(LockSpec.exclusive("/pool"), LockSpec.shared("/pool"), LockSpec.permits("/pool", 2, 2))) {
                Lease held = ensemble.await(DistributedLock.of(first).acquire(client));
                var next = permit.acquire(client).toFuture();
                ensemble.runFor(ofSeconds(1));
                assertThat(next).isNotDone();
                LockReader.Contenders view =
                        ensemble.await(new LockReader(new OpenLister(client), 10).read(ZnodePath.of("/pool")));
                assertThat(view.first()).last().matches(waiter -> !waiter.holds());
                ensemble.await(held.release());
                ensemble.runUntil(next::isDone);
                ensemble.await(next.join().release());
            }
            assertThatThrownBy(() -> ensemble.await(DistributedLock.of("/pool")
                            .using(client, outer -> permit.acquire(client))
                            .then()))
                    .isInstanceOf(LockReentryException.class);
        });
    }

    private record Rate(int rate, int burst) {}

    @Test
    void anUpdateKeepsAFractionThatItDoesNotChange() {
        simulate((ensemble, client) -> {
            ensemble.await(client.at("/rate").put("{\"rate\":1.5,\"burst\":1}"));
            ensemble.await(
                    Setting.of("/rate", Rate.class).update(client, new Rate(0, 0), now -> new Rate(now.rate(), 2)));
            assertThat(ensemble.await(client.at("/rate").get()).text()).isEqualTo("{\"rate\":1.5,\"burst\":2}");
        });
    }

    @Test
    void aCounterRejectsAFraction() {
        simulate((ensemble, client) -> {
            ensemble.await(client.at("/count").put("1.5"));
            assertThatThrownBy(() -> ensemble.await(Counter.of("/count").add(client, 1)))
                    .hasMessage("/count is not a 64-bit integer");
        });
    }

    @Test
    void anUnnoticedLossOfALeaseIsLogged() {
        Runnable scenario = () -> simulate((ensemble, client) -> {
            Lease lease = ensemble.await(DistributedLock.of("/lock").acquire(client));
            ensemble.await(client.raw().deleteSubtree("/lock", true));
            ensemble.runFor(ofSeconds(1));
            ensemble.await(lease.release());
        });
        assertThat(logOf(Lease.class, scenario)).anyMatch(line -> line.contains("/lock was lost before its release"));
    }

    @Test
    void droppedResultsOfAQueueAreLogged() {
        Runnable scenario = () -> simulate((ensemble, client) -> {
            ensemble.await(QUEUE.put(client, 1));
            ensemble.await(QUEUE.consume(client, 1, one -> Flux.just(one, one)).next());
        });
        assertThat(logOf(QueueConsumer.class, scenario)).anyMatch(line -> line.contains("received 1 results"));
    }

    /** Lists znodes that exist and are open to all. */
    private record OpenLister(FluxkeeperClient client) implements ZnodeLister {
        @Override
        public Mono<ServerReply.Listed> list(ZnodePath parent, @Nullable String after, int limit, boolean data) {
            return client.raw().listPage(new ChildrenSpec(parent, after, limit, false, Freshness.local()), data);
        }

        @Override
        public boolean isMissing(Throwable failure) {
            return false;
        }

        @Override
        public boolean isDenied(Throwable failure) {
            return false;
        }
    }
}
