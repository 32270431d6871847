package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.SinglePeerEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class LocksTest {
    private static SinglePeerEnsemble scene;
    private static FluxkeeperClient client;

    @BeforeAll
    static void start() {
        scene = new SinglePeerEnsemble();
        client = scene.lastingClient();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void exclusiveLockIsGrantedInRequestOrder() {
        AtomicInteger inside = new AtomicInteger();
        List<Integer> order = new CopyOnWriteArrayList<>();
        List<Long> numbers = new CopyOnWriteArrayList<>();
        Lease first = DistributedLock.of(LockSpec.exclusive("/order/a"))
                .acquire(client)
                .block(SOON);
        List<Mono<Integer>> calls = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            int call = i;
            Mono<Integer> mono = DistributedLock.of("/order/a")
                    .using(scene.lastingClient(), fence -> {
                        numbers.add(fence.number());
                        order.add(call);
                        return Mono.just(inside.incrementAndGet())
                                .delayElement(Duration.ofMillis(5))
                                .doOnNext(together -> inside.decrementAndGet());
                    })
                    .single()
                    .cache();
            mono.subscribe();
            calls.add(mono);
            await().until(() -> scene.children("/order/a").size() == call + 2);
        }
        first.release().block(SOON);

        assertThat(Flux.merge(calls).collectList().block(SOON)).hasSize(10).containsOnly(1);
        assertThat(order).isSorted().hasSize(10);
        assertThat(numbers)
                .isSorted()
                .doesNotHaveDuplicates()
                .allMatch(number -> number > first.fence().number());
        scene.expectNothingLeftAt("/order/a");
    }

    @Test
    void readersShareTheLockAndDoNotOvertakeAWaitingWriter() {
        LockSpec shared = LockSpec.shared("/shared");
        Lease one = DistributedLock.of(shared).acquire(client).block(SOON);
        Lease two = DistributedLock.of(shared).acquire(client).block(SOON);
        List<String> order = new CopyOnWriteArrayList<>();
        Disposable alone = DistributedLock.of(LockSpec.exclusive("/shared"))
                .using(client, fence -> {
                    order.add("alone");
                    return Mono.empty();
                })
                .subscribe();
        await().until(() -> scene.children("/shared").size() == 3);
        Mono<Lease> late = DistributedLock.of(shared)
                .acquire(client)
                .doOnNext(lease -> order.add("late"))
                .cache();
        late.subscribe();
        await().until(() -> scene.children("/shared").size() == 4);

        one.release().block(SOON);
        assertThat(order).isEmpty();
        two.release().block(SOON);
        late.block(SOON).release().block(SOON);

        assertThat(order).containsExactly("alone", "late");
        assertThat(alone.isDisposed()).isTrue();
        scene.expectNothingLeftAt("/shared");
    }

    @Test
    void semaphoreNeverExceedsItsPermits() {
        Random random = new Random(7);
        AtomicInteger taken = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        Flux.range(0, 60)
                .flatMap(
                        i -> {
                            int permits = 1 + random.nextInt(3);
                            return DistributedLock.of(LockSpec.permits("/permits", permits, 4))
                                    .using(client, fence -> {
                                        most.accumulateAndGet(taken.addAndGet(permits), Math::max);
                                        return Mono.delay(Duration.ofMillis(random.nextInt(5)))
                                                .doOnNext(done -> taken.addAndGet(-permits));
                                    });
                        },
                        60)
                .blockLast(SOON);

        assertThat(most).hasValueBetween(2, 4);
        scene.expectNothingLeftAt("/permits");
    }

    @Test
    void acquiringSeveralLocksAtOnceNeverDeadlocks() {
        AtomicInteger done = new AtomicInteger();
        String[] paths = {"/several/a", "/several/b", "/several/c"};
        Flux.range(0, 60)
                .flatMap(
                        i -> DistributedLock.of(LockSpec.exclusive(paths[i % 3])
                                        .and(LockSpec.shared(paths[(i + 1) % 3]))
                                        .and(LockSpec.permits("/several/permits", 2, 3)))
                                .using(client, fence -> Mono.fromRunnable(done::incrementAndGet)),
                        60)
                .blockLast(SOON);

        assertThat(done).hasValue(60);
        scene.expectNothingLeftAt("/several/a");
        scene.expectNothingLeftAt("/several/permits");
    }

    @Test
    void acquireHonorsItsTimeout() {
        LockSpec spec = LockSpec.exclusive("/patience");
        Lease held = DistributedLock.of(spec.waitAtMost(Duration.ZERO))
                .acquire(client)
                .block(SOON);
        assertThatThrownBy(() -> DistributedLock.of(spec.waitAtMost(Duration.ZERO))
                        .acquire(client)
                        .block(SOON))
                .hasCauseInstanceOf(TimeoutException.class)
                .hasMessageContaining("the lock on /patience is already held");
        assertThatThrownBy(() -> DistributedLock.of(spec.waitAtMost(Duration.ofMillis(50)))
                        .acquire(client)
                        .block(SOON))
                .hasCauseInstanceOf(TimeoutException.class)
                .hasMessageContaining("was not released within 50 ms");
        await().until(() -> scene.children("/patience").size() == 1);
        held.release().block(SOON);
        scene.expectNothingLeftAt("/patience");
    }

    @Test
    void cancellingAtAnyPointLeavesNoLockNode() {
        Random random = new Random(11);
        List<LockSpec> specs = List.of(
                LockSpec.exclusive("/cancelled"),
                LockSpec.shared("/cancelled"),
                LockSpec.permits("/cancelled-permits", 2, 3),
                LockSpec.exclusive("/cancelled").and(LockSpec.permits("/cancelled-permits", 1, 3)));
        for (int i = 0; i < 400; i++) {
            Disposable call = DistributedLock.of(specs.get(i % specs.size()))
                    .using(client, fence -> Mono.delay(Duration.ofMillis(1)))
                    .subscribe();
            Mono.delay(Duration.ofNanos(random.nextInt(100_000_000))).subscribe(now -> call.dispose());
        }
        for (LockSpec spec : specs) {
            DistributedLock.of(spec).acquire(client).block(SOON).release().block(SOON);
        }
        scene.expectNothingLeftAt("/cancelled");
        scene.expectNothingLeftAt("/cancelled-permits");
    }

    @Test
    void aWriteUnderALostLockIsRefused() {
        client.raw().create("/guarded", new byte[] {1}).block(SOON);
        Lease stale =
                DistributedLock.of(LockSpec.exclusive("/guard")).acquire(client).block(SOON);
        assertThat(stale.fence()
                        .run(multi -> multi.set("/guarded", new byte[] {2}, 0))
                        .block(SOON)
                        .stat(0)
                        .version())
                .isOne();
        String place = scene.children("/guard").get(0);
        client.raw().delete("/guard/" + place).block(SOON);
        client.raw().delete("/guard").block(SOON);
        Lease next = DistributedLock.of(LockSpec.exclusive("/guard"))
                .acquire(client)
                .block(SOON); // sequence numbers restart at 0

        assertThat(scene.children("/guard").get(0)).endsWith("-0000000000").isNotEqualTo(place);
        assertThatThrownBy(() -> stale.fence()
                        .run(multi -> multi.set("/guarded", new byte[] {3}, -1))
                        .block(SOON))
                .isInstanceOf(LeaseLostException.class)
                .hasMessageContaining("/guard");
        assertThat(client.raw().get("/guarded").block(SOON).data()).containsExactly(2);
        stale.release().block(SOON);
        next.fence().run(multi -> multi.set("/guarded", new byte[] {4}, -1)).block(SOON);
        next.release().block(SOON);
    }

    @Test
    void workIsCancelledBeforeTheLeaseExpires() {
        FluxkeeperServer server = FluxkeeperServer.builder().start().block(SOON);
        FluxkeeperClient cutOff = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .sessionTimeout(Duration.ofSeconds(3))
                .requestTimeout(Duration.ofSeconds(2))
                .connect()
                .block(SOON);
        List<Duration> leftWhenCancelled = new CopyOnWriteArrayList<>();
        Mono<Void> work = DistributedLock.of("/cut-off")
                .using(
                        cutOff,
                        fence -> Flux.never()
                                .doOnSubscribe(held -> server.kill().subscribe())
                                .doOnCancel(() -> leftWhenCancelled.add(cutOff.leaseLeft())))
                .then();

        assertThatThrownBy(() -> work.block(SOON))
                .isInstanceOf(LeaseLostException.class)
                .hasMessage("the lock on /cut-off is lost");
        assertThat(leftWhenCancelled).hasSize(1).allMatch(left -> left.toMillis() > 0);
        cutOff.close().block(SOON);
    }

    @Test
    void misuseFailsWithAClearMessage() {
        assertThatThrownBy(() -> DistributedLock.of("no-slash")
                        .using(client, fence -> Mono.empty())
                        .blockLast(SOON))
                .hasMessageContaining("no-slash");
        assertThatThrownBy(() -> LockSpec.exclusive("/a").and(LockSpec.shared("/a")))
                .hasMessage("a multi-lock must not contain the same path twice: /a");
        assertThatThrownBy(() -> LockSpec.permits("/a", 3, 2))
                .hasMessage("3 permits were requested, but the semaphore has only 2");
        assertThatThrownBy(() -> DistributedLock.of(LockSpec.exclusive("/a").notice(Duration.ofSeconds(6)))
                        .acquire(client)
                        .block(SOON))
                .hasMessage(
                        "lock option 'notice' (the safety margin) must be at most half of the session timeout of 10000 ms, but is 6000 ms");
        FluxkeeperClient sessionless = FluxkeeperClient.builder()
                .addresses(scene.server().clientAddress().toString())
                .withoutSession()
                .connect()
                .block(SOON);
        FluxkeeperClient closed = scene.lastingClient();
        closed.close().block(SOON);
        assertThatThrownBy(() -> DistributedLock.of(LockSpec.exclusive("/a"))
                        .acquire(closed)
                        .block(SOON))
                .hasMessage("the client is closed");
        assertThatThrownBy(() -> DistributedLock.of("/a").acquire(sessionless).block(SOON))
                .hasMessage("a lock needs a session, but this client was built withoutSession()");
        sessionless.close().block(SOON);
    }
}
