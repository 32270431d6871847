package io.fluxkeeper.core.blocking;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

class ShortWaitsTest {
    private final ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1);

    @AfterEach
    void stop() {
        timers.shutdownNow();
    }

    @Test
    void aTimerIsCancelledWhileAnotherThreadHoldsTheLockOfItsQueue() {
        timers.setRemoveOnCancelPolicy(true);
        Future<?> keepAlive = timers.schedule(() -> {}, 1, TimeUnit.HOURS);
        Held held = new Held();
        CompletableFuture<?> holding =
                CompletableFuture.supplyAsync(() -> timers.getQueue().contains(held));
        await().until(() -> held.compared.getCount() == 0);

        AtomicReference<Thread> waiting = new AtomicReference<>();
        CompletableFuture<?> cancelling = new CompletableFuture<>();
        Schedulers.parallel().schedule(() -> {
            waiting.set(Thread.currentThread());
            try {
                keepAlive.cancel(false);
                cancelling.complete(null);
            } catch (Throwable refused) {
                cancelling.completeExceptionally(refused);
            }
        });
        await().until(() ->
                cancelling.isDone() || waiting.get() != null && waiting.get().getState() == Thread.State.WAITING);
        held.release.countDown();

        cancelling.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join();
        holding.join();
    }

    /** The queue calls {@code equals} while holding its lock. */
    private static final class Held implements Runnable {
        private final CountDownLatch compared = new CountDownLatch(1);
        private final CountDownLatch release = new CountDownLatch(1);

        @Override
        public void run() {
            // never queued, only used as a search key
        }

        @Override
        public boolean equals(Object any) {
            compared.countDown();
            try {
                release.await();
            } catch (InterruptedException over) {
                Thread.currentThread().interrupt();
            }
            return false;
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }
}
