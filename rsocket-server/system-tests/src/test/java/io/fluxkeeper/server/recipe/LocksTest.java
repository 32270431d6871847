package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.server.SinglePeerEnsemble.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.lock.Locks;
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
import org.junit.jupiter.api.Timeout;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Timeout(120)
@SuppressWarnings("deprecation") // covers the deprecated entry points, and through them their replacements
class LocksTest {
    private static SinglePeerEnsemble scene;
    private static FluxkeeperClient client;
    private static Locks locks;

    @BeforeAll
    static void start() {
        scene = new SinglePeerEnsemble();
        client = scene.lastingClient();
        locks = Locks.of(client);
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
        Lease first = locks.acquire(LockSpec.exclusive("/order/a")).block(SOON);
        List<Mono<Integer>> calls = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            int call = i;
            Mono<Integer> mono = Locks.of(scene.lastingClient())
                    .usingLock("/order/a", fence -> {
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
            await().atMost(SOON).until(() -> scene.children("/order/a").size() == call + 2);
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
        Lease one = locks.acquire(shared).block(SOON);
        Lease two = locks.acquire(shared).block(SOON);
        List<String> order = new CopyOnWriteArrayList<>();
        Disposable alone = locks.using(LockSpec.exclusive("/shared"), fence -> {
                    order.add("alone");
                    return Mono.empty();
                })
                .subscribe();
        await().atMost(SOON).until(() -> scene.children("/shared").size() == 3);
        Mono<Lease> late =
                locks.acquire(shared).doOnNext(lease -> order.add("late")).cache();
        late.subscribe();
        await().atMost(SOON).until(() -> scene.children("/shared").size() == 4);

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
                            return locks.using(LockSpec.permits("/permits", permits, 4), fence -> {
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
                        i -> locks.using(
                                LockSpec.exclusive(paths[i % 3])
                                        .and(LockSpec.shared(paths[(i + 1) % 3]))
                                        .and(LockSpec.permits("/several/permits", 2, 3)),
                                fence -> Mono.fromRunnable(done::incrementAndGet)),
                        60)
                .blockLast(SOON);

        assertThat(done).hasValue(60);
        scene.expectNothingLeftAt("/several/a");
        scene.expectNothingLeftAt("/several/permits");
    }

    @Test
    void acquireHonorsItsTimeout() {
        LockSpec spec = LockSpec.exclusive("/patience");
        Lease held = locks.acquire(spec.waitAtMost(Duration.ZERO)).block(SOON);
        assertThatThrownBy(() -> locks.acquire(spec.waitAtMost(Duration.ZERO)).block(SOON))
                .hasCauseInstanceOf(TimeoutException.class)
                .hasMessageContaining("the lock on /patience is already held");
        assertThatThrownBy(() ->
                        locks.acquire(spec.waitAtMost(Duration.ofMillis(50))).block(SOON))
                .hasCauseInstanceOf(TimeoutException.class)
                .hasMessageContaining("was not released within 50 ms");
        await().atMost(SOON).until(() -> scene.children("/patience").size() == 1);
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
            Disposable call = locks.using(specs.get(i % specs.size()), fence -> Mono.delay(Duration.ofMillis(1)))
                    .subscribe();
            Mono.delay(Duration.ofNanos(random.nextInt(100_000_000))).subscribe(now -> call.dispose());
        }
        for (LockSpec spec : specs) {
            locks.acquire(spec).block(SOON).release().block(SOON);
        }
        scene.expectNothingLeftAt("/cancelled");
        scene.expectNothingLeftAt("/cancelled-permits");
    }

    @Test
    void aWriteUnderALostLockIsRefused() {
        client.create("/guarded", new byte[] {1}).block(SOON);
        Lease stale = locks.acquire(LockSpec.exclusive("/guard")).block(SOON);
        assertThat(stale.fence()
                        .write(multi -> multi.set("/guarded", new byte[] {2}, 0))
                        .block(SOON)
                        .results())
                .hasSize(1);
        String place = scene.children("/guard").get(0);
        client.delete("/guard/" + place).block(SOON);
        client.delete("/guard").block(SOON);
        Lease next = locks.acquire(LockSpec.exclusive("/guard")).block(SOON); // sequence numbers restart at 0

        assertThat(scene.children("/guard").get(0)).endsWith("-0000000000").isNotEqualTo(place);
        assertThatThrownBy(() -> stale.fence()
                        .write(multi -> multi.set("/guarded", new byte[] {3}, -1))
                        .block(SOON))
                .isInstanceOf(LeaseLostException.class)
                .hasMessageContaining("/guard");
        assertThat(client.get("/guarded").block(SOON).data()).containsExactly(2);
        stale.release().block(SOON);
        next.fence().write(multi -> multi.set("/guarded", new byte[] {4}, -1)).block(SOON);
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
        Mono<Void> work = Locks.of(cutOff)
                .usingLock(
                        "/cut-off",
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
        assertThatThrownBy(
                        () -> locks.usingLock("no-slash", fence -> Mono.empty()).blockLast(SOON))
                .hasMessageContaining("no-slash");
        assertThatThrownBy(() -> LockSpec.exclusive("/a").and(LockSpec.shared("/a")))
                .hasMessage("a multi-lock must not contain the same path twice: /a");
        assertThatThrownBy(() -> LockSpec.permits("/a", 3, 2))
                .hasMessage("3 permits were requested, but the semaphore has only 2");
        assertThatThrownBy(() -> locks.acquire(LockSpec.exclusive("/a").notice(Duration.ofSeconds(6)))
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
        assertThatThrownBy(
                        () -> Locks.of(closed).acquire(LockSpec.exclusive("/a")).block(SOON))
                .hasMessage("the client is closed");
        assertThatThrownBy(() -> Locks.of(sessionless))
                .hasMessage("a lock needs a session, but this client was built withoutSession()");
        sessionless.close().block(SOON);
    }
}
