package io.fluxkeeper.spring.integration;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.support.BlockingContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;

/** One request for a lock, which a thread waits for. A lease that arrives after the thread has given up is released. */
final class PendingLease extends BaseSubscriber<Lease> {
    private final CompletableFuture<Lease> granted = new CompletableFuture<>();
    private final Disposable.Swap timer = Disposables.swap();
    private final LockSpec spec;

    private PendingLease(LockSpec spec) {
        this.spec = spec;
    }

    static PendingLease start(FluxkeeperClient client, LockSpec spec) {
        // The thread will wait, so a lock that its own work holds must fail instead of deadlocking.
        return DistributedLock.of(spec)
                .acquire(client)
                .contextWrite(BlockingContext.current())
                .subscribeWith(new PendingLease(spec));
    }

    @Override
    protected void hookOnNext(Lease lease) {
        if (!granted.complete(lease)) {
            lease.release().subscribe();
        }
    }

    @Override
    protected void hookOnError(Throwable failure) {
        granted.completeExceptionally(failure);
    }

    @Override
    protected void hookFinally(SignalType end) {
        timer.dispose();
    }

    /** Limits the wait, also while the service is unreachable. */
    PendingLease within(long nanos) {
        timer.update(Mono.delay(Duration.ofNanos(nanos))
                .subscribe(late -> granted.completeExceptionally(new TimeoutException())));
        return this;
    }

    /** Waits despite interrupts, and keeps the interrupt status. Returns null on a timeout. */
    @Nullable Lease await() {
        try {
            return granted.join();
        } catch (CompletionException failed) {
            return giveUp(failed.getCause());
        }
    }

    /** Returns null on a timeout. */
    @Nullable Lease awaitInterruptibly() throws InterruptedException {
        try {
            return granted.get();
        } catch (ExecutionException failed) {
            return giveUp(failed.getCause());
        } catch (InterruptedException interrupted) {
            cancel();
            granted.cancel(false);
            if (!granted.isCompletedExceptionally()) {
                granted.join().release().subscribe();
            }
            throw interrupted;
        }
    }

    private @Nullable Lease giveUp(@Nullable Throwable failure) {
        cancel();
        if (failure instanceof TimeoutException) {
            return null;
        }
        throw new CannotAcquireLockException("Cannot acquire the lock on " + spec + ": " + failure, failure);
    }
}
