package io.fluxkeeper.spring.integration;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Adapts a distributed lock to {@link Lock}. Each thread queues at the service, so the threads of this instance have no
 * advantage over other instances.
 */
record RegistryLock(FluxkeeperClient client, String path, ThreadHolds holds) implements Lock {
    /** How long the service gets to say whether the lock is free, even if the caller's timeout is shorter. */
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    /**
     * How long {@code unlock} waits for the service, and never beyond the lease. {@code LockRegistryLeaderInitiator} revokes only
     * afterwards, while its successor may already lead if just the response was lost.
     */
    private static final Duration UNLOCK_WAIT_MAX = Duration.ofMillis(500);

    @Override
    public void lock() {
        if (!reenter()) {
            requireEntered(enter(request(LockSpec.exclusive(path)).await()));
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        checkInterrupt();
        if (!reenter()) {
            requireEntered(enter(request(LockSpec.exclusive(path)).awaitInterruptibly()));
        }
    }

    @Override
    public boolean tryLock() {
        return reenter() || enter(requestIfFree().await());
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        checkInterrupt();
        long begun = System.nanoTime();
        long nanos = Math.max(0, unit.toNanos(time));
        // A free lock must be acquired even if the timeout is shorter than a round trip.
        if (reenter() || (nanos < ANSWER_NANOS_MAX && enter(requestIfFree().awaitInterruptibly()))) {
            return true;
        }
        long left = nanos - (System.nanoTime() - begun);
        return left > 0 && enter(request(LockSpec.exclusive(path)).within(left).awaitInterruptibly());
    }

    @Override
    public void unlock() {
        Lease lease = holds.require(path);
        boolean lost = lease.left().isZero();
        if (holds.exit(path)) {
            lease.release().subscribe();
            if (!lost) { // unlike block(), join() also works on an interrupted thread
                lease.over().timeout(UNLOCK_WAIT_MAX, Mono.empty()).toFuture().join();
            }
        }
        if (lost) {
            throw new ConcurrentModificationException(lossMessage());
        }
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("A distributed lock has no conditions");
    }

    private PendingLease requestIfFree() {
        return request(LockSpec.exclusive(path).waitAtMost(Duration.ZERO)).within(ANSWER_NANOS_MAX);
    }

    private PendingLease request(LockSpec spec) {
        if (Schedulers.isInNonBlockingThread()) {
            throw new IllegalStateException("Locking " + path + " would block the non-blocking thread "
                    + Thread.currentThread().getName()
                    + ". Use DistributedLock, or lock on Schedulers.boundedElastic()");
        }
        return PendingLease.start(client, spec);
    }

    /** {@code LockRegistryLeaderInitiator} re-enters its lock to find out whether it still leads. */
    private boolean reenter() {
        Lease lease = holds.find(path);
        if (lease != null && lease.left().isZero()) {
            throw new CannotAcquireLockException(lossMessage() + ". Unlock it before locking again");
        }
        return enter(lease);
    }

    private boolean enter(@Nullable Lease lease) {
        if (lease != null && !holds.enter(path, lease)) {
            lease.release().subscribe();
            throw new CannotAcquireLockException("Cannot acquire the lock on " + path + ": the client is closing");
        }
        return lease != null;
    }

    private void requireEntered(boolean entered) {
        if (!entered) {
            throw new CannotAcquireLockException("The request for the lock on " + path + " timed out");
        }
    }

    private void checkInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException("Interrupted before locking " + path);
        }
    }

    private String lossMessage() {
        return "The lock on " + path + " was lost, because its session ran out or its znode was deleted."
                + " Another thread or instance may have acquired it";
    }

    @Override
    public String toString() {
        return "lock on " + path;
    }
}
