package io.fluxkeeper.samples.benchmark;

import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;

/**
 * A closed-loop load generator: each {@code Slot} sends its next request when the previous response arrives. Each
 * connection has one latency recorder. Any failed request aborts the measurement,
 * because errors would distort the results.
 */
final class Load {
    private static final long LATENCY_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);
    private static final int STOP_SECONDS = 40;

    private final List<Slot> slots = new ArrayList<>();
    private final List<Recorder> recorders = new ArrayList<>();
    private final AtomicInteger active = new AtomicInteger();
    /** Completes when the load has stopped. Replaced each time the load is started. */
    private volatile CompletableFuture<Void> stopped = new CompletableFuture<>();

    private volatile boolean running;

    private final int operationsPerRequest;

    Load() {
        this(1);
    }

    /** @param operationsPerRequest the number of operations that a request counts as, each with its latency */
    Load(int operationsPerRequest) {
        this.operationsPerRequest = operationsPerRequest;
    }

    /**
     * Adds a connection to the load.
     *
     * @param slotOperations one source of operations for each request that the connection keeps in flight
     */
    void connection(List<OperationSource> slotOperations) {
        Recorder recorder = new Recorder(1_000, LATENCY_NANOS_MAX, 3);
        recorders.add(recorder);
        slotOperations.forEach(operations -> slots.add(new Slot(operations, recorder)));
    }

    /** Starts sending requests. The load must not be running already. */
    void start() {
        stopped = new CompletableFuture<>();
        running = true;
        active.set(slots.size());
        slots.forEach(Slot::next);
    }

    /**
     * Moves the latencies recorded since the last call into the histogram.
     *
     * @return the number of operations moved
     */
    long drainInto(Histogram all) {
        long operations = 0;
        for (Recorder recorder : recorders) {
            Histogram interval = recorder.getIntervalHistogram();
            operations += interval.getTotalCount();
            all.add(interval);
        }
        return operations;
    }

    /**
     * Checks that no request has failed so far.
     *
     * @throws LoadFailedException if a request has failed
     */
    void check() {
        if (stopped.isCompletedExceptionally()) {
            stop();
        }
    }

    /**
     * Stops sending, and waits for the requests in flight.
     *
     * @throws LoadFailedException if a request has failed
     */
    void stop() {
        running = false;
        try {
            stopped.get(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw new LoadFailedException("a request failed: " + failed.getCause());
        } catch (TimeoutException late) {
            throw new LoadFailedException("requests were not answered within " + STOP_SECONDS + " s");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new LoadFailedException("interrupted");
        }
    }

    /** Thrown when the load fails, which makes the run's results invalid. */
    static final class LoadFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LoadFailedException(String message) {
            super(message);
        }
    }

    /**
     * Keeps one request in flight. The thread that starts the load sends the first request, and the thread that
     * completes a request sends the next.
     */
    private final class Slot implements CoreSubscriber<Object> {
        private final OperationSource operations;
        private final Recorder recorder;
        private long sentNanos;

        Slot(OperationSource operations, Recorder recorder) {
            this.operations = operations;
            this.recorder = recorder;
        }

        void next() {
            if (!running) {
                if (active.decrementAndGet() == 0) {
                    stopped.complete(null);
                }
                return;
            }
            sentNanos = System.nanoTime();
            operations.next().subscribe(this);
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        /** Releases the reply if it is reference-counted. Only the echo server's replies are. */
        @Override
        public void onNext(Object reply) {
            ReferenceCountUtil.release(reply);
        }

        @Override
        public void onError(Throwable failure) {
            running = false;
            stopped.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            recorder.recordValueWithCount(
                    Math.min(System.nanoTime() - sentNanos, LATENCY_NANOS_MAX), operationsPerRequest);
            next();
        }
    }
}
