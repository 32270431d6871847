package io.fluxkeeper.samples.benchmark;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import reactor.core.publisher.Mono;

/**
 * An open-loop load generator: requests leave at a fixed rate, whether earlier ones were answered or not. A latency
 * counts from the time at which its request was due, so a pause shows in every request that it delayed.
 */
final class OpenLoop {
    private static final Duration LAST_ANSWER_MAX = Duration.ofSeconds(40);

    /** @param latencies receives the request's latency in nanoseconds; must be thread-safe */
    record Request(Mono<?> call, LongConsumer latencies) {}

    private OpenLoop() {}

    /**
     * Sends requests from the calling thread, and returns when all are answered.
     *
     * @param requests returns the request with the given number, counted from 0
     * @throws Load.LoadFailedException if a request fails
     */
    static void run(int perSecond, long count, LongFunction<Request> requests) throws InterruptedException {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        AtomicLong unanswered = new AtomicLong(count);
        long began = System.nanoTime();
        for (long number = 0; number < count && !done.isDone(); number++) {
            long due = began + number * TimeUnit.SECONDS.toNanos(1) / perSecond;
            Request request = requests.apply(number);
            parkUntil(due);
            request.call().subscribe(null, done::completeExceptionally, () -> {
                request.latencies().accept(System.nanoTime() - due);
                if (unanswered.decrementAndGet() == 0) {
                    done.complete(true);
                }
            });
        }
        try {
            done.get(LAST_ANSWER_MAX.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw new Load.LoadFailedException("a request failed: " + failed.getCause());
        } catch (TimeoutException late) {
            throw new Load.LoadFailedException(
                    "requests were not answered within " + LAST_ANSWER_MAX.toSeconds() + " s");
        }
    }

    /** Waits for that {@link System#nanoTime}. {@code Thread.sleep} would round up to whole milliseconds. */
    static void parkUntil(long dueNanos) {
        for (long left = dueNanos - System.nanoTime(); left > 0; left = dueNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
