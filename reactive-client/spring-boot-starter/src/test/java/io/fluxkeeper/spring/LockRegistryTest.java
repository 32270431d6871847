package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.spring.integration.FluxkeeperLockRegistry;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests Spring Integration's lock registry against the contract of {@link Lock}. */
@SuppressWarnings("LockNotBeforeTry") // closing the application after each test releases its locks
@Tag("slow")
class LockRegistryTest {
    private static final String PATH = "/SpringIntegration-LockRegistry/order";

    @RegisterExtension
    static final Stage stage = new Stage();

    private ConfigurableApplicationContext application;
    private FluxkeeperLockRegistry registry;
    private Lock lock;

    /** A call on another thread. */
    private static final class Other extends FutureTask<Boolean> {
        final Thread thread = new Thread(this);

        Other(Callable<Boolean> call) {
            super(call);
            thread.start();
        }
    }

    @BeforeEach
    void start() {
        application = stage.start("fluxkeeper.session-timeout=6s");
        application.getBean(FluxkeeperClient.class).raw().sync().block(SOON);
        registry = application.getBean(FluxkeeperLockRegistry.class);
        lock = application.getBean(LockRegistry.class).obtain("order");
    }

    private static void awaitContenders(int count) {
        eventually(() -> assertThat(DistributedLock.of(PATH).line(stage.client).blockFirst())
                .hasSize(count));
    }

    @Test
    void aLockIsReentrantAndBelongsToItsThread() throws Exception {
        lock.lock();
        assertThat(registry.obtain("order")).isEqualTo(lock);
        assertThat(registry.obtain("order").tryLock()).isTrue();
        lock.unlock();

        assertThat(new Other(lock::tryLock).get()).isFalse();
        assertThat(new Other(() -> lock.tryLock(300, MILLISECONDS)).get()).isFalse();
        assertThatThrownBy(new Other(() -> {
                    lock.unlock();
                    return true;
                })::get)
                .hasCauseInstanceOf(IllegalMonitorStateException.class);
        awaitContenders(1);

        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(new Other(() -> lock.tryLock(1, NANOSECONDS)).get()).isTrue();
    }

    @Test
    void anInterruptEndsOnlyInterruptibleWaits() throws Exception {
        lock.lock();
        Other timed = new Other(() -> lock.tryLock(Long.MAX_VALUE, DAYS));
        Other interruptible = new Other(() -> {
            lock.lockInterruptibly();
            return true;
        });
        Other uninterruptible = new Other(() -> {
            lock.lock();
            lock.unlock();
            return Thread.interrupted();
        });
        awaitContenders(4);

        Stream.of(timed, interruptible, uninterruptible).forEach(other -> other.thread.interrupt());

        assertThatThrownBy(timed::get).hasCauseInstanceOf(InterruptedException.class);
        assertThatThrownBy(interruptible::get).hasCauseInstanceOf(InterruptedException.class);
        awaitContenders(2);
        lock.unlock();
        assertThat(uninterruptible.get()).isTrue();
        awaitContenders(0);
    }

    @Test
    void timeoutsThatRaceWithGrantsLeaveNoLockBehind() throws Exception {
        Lock remote = stage.start().getBean(LockRegistry.class).obtain("order");
        AtomicInteger holders = new AtomicInteger();
        List<Other> contenders = Stream.of(lock, lock, remote, remote)
                .map(each -> new Other(() -> {
                    for (int i = 0; i < 100; i++) {
                        if (each.tryLock(i % 40, MILLISECONDS)) {
                            assertThat(holders.incrementAndGet()).isOne();
                            Thread.sleep(1);
                            holders.decrementAndGet();
                            each.unlock();
                        }
                    }
                    return true;
                }))
                .toList();

        for (Other contender : contenders) {
            contender.get();
        }
        awaitContenders(0);
    }

    @Test
    void aLostLockFailsReentryAndUnlockAndCanBeTakenAgain() {
        lock.lock();
        long fence = registry.fence("order").number();

        stage.client.raw().deleteSubtree(PATH).blockLast();

        assertThatThrownBy(() -> {
                    while (lock.tryLock()) { // until the client has learned of the deletion
                        lock.unlock();
                        Thread.sleep(10);
                    }
                })
                .hasMessageContaining("was lost");
        assertThatThrownBy(lock::lock).isInstanceOf(CannotAcquireLockException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        lock.lock();
        assertThat(registry.fence("order").number()).isGreaterThan(fence);
    }

    @Test
    void anOutageFailsTryLockAndRevokesALeaderInitiator() {
        LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(registry);
        initiator.start();
        try {
            eventually(() -> assertThat(initiator.getContext().isLeader()).isTrue());
            stage.killService();
            assertThat(lock.tryLock()).isFalse();
            eventually(() -> assertThat(initiator.getContext().isLeader()).isFalse());
            stage.restartService();
            eventually(() -> assertThat(initiator.getContext().isLeader()).isTrue());
            awaitContenders(0);
        } finally {
            initiator.stop();
        }
    }

    @Test
    void aLeaderInitiatorThatYieldsDuringAnOutageIsRevokedWithinItsLease() {
        FluxkeeperClient client = application.getBean(FluxkeeperClient.class);
        CompletableFuture<Duration> leaseAtRevocation = new CompletableFuture<>();
        LockRegistryLeaderInitiator initiator =
                new LockRegistryLeaderInitiator(registry, new DefaultCandidate("a", "yielding") {
                    @Override
                    public void onRevoked(Context context) {
                        leaseAtRevocation.complete(client.leaseLeft());
                    }
                });
        initiator.start();
        try {
            eventually(() -> assertThat(initiator.getContext().isLeader()).isTrue());
            stage.killService();
            initiator.getContext().yield();

            assertThat(leaseAtRevocation).succeedsWithin(SOON).isNotEqualTo(Duration.ZERO);
        } finally {
            initiator.stop();
        }
    }

    @Test
    void aLockExcludesCuratorsMutexAndClosingFailsItsWaiters() throws Exception {
        try (CuratorFramework curator = stage.curator()) {
            InterProcessMutex mutex = new InterProcessMutex(curator, PATH);
            lock.lock();
            assertThat(mutex.acquire(0, MILLISECONDS)).isFalse();
            lock.unlock();
            mutex.acquire();
            Other waiter = new Other(() -> lock.tryLock(1, DAYS));
            awaitContenders(2);

            application.close();

            assertThatThrownBy(waiter::get).hasCauseInstanceOf(CannotAcquireLockException.class);
        }
    }

    @Test
    void differentKeysAreIndependentLocks() throws Exception {
        for (Object key : List.of(
                "a/b",
                "a/0000000000",
                "a/lock-0000000000",
                "a",
                "a/c",
                "",
                "..",
                "/tmp/file",
                "x://y",
                "\0",
                "k".repeat(20_000),
                7,
                new UUID(1, 2),
                DAYS)) {
            assertThat(new Other(registry.obtain(key)::tryLock).get())
                    .as("%s", key)
                    .isTrue();
            assertThat(registry.obtain(key).tryLock()).as("%s", key).isFalse();
        }
        assertThatThrownBy(() -> registry.obtain(new Object())).hasMessageContaining("must be a string");
    }

    @Test
    void anUnlockedLockIsForgotten() {
        lock.lock();
        WeakReference<Object> fence = new WeakReference<>(registry.fence("order"));
        lock.unlock();

        eventually(() -> {
            System.gc();
            assertThat(fence.get()).isNull();
        });
    }

    @Test
    void lockingOnANonBlockingThreadIsRejected() {
        assertThatThrownBy(Mono.fromRunnable(lock::lock).subscribeOn(Schedulers.parallel())::block)
                .hasMessageContaining("Use DistributedLock");
    }

    @Test
    void theApplicationsOwnRegistryTakesPrecedence() {
        assertThat(stage.start(DefaultLockRegistry.class).getBeanNamesForType(FluxkeeperLockRegistry.class))
                .isEmpty();
    }
}
