package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.support.FatalErrors;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Detects work that keeps running after its lock, partition or claim was lost. Work that blocks its thread cannot be
 * cancelled and may overlap with the next owner. This class cannot stop such work; it only logs the blocked thread's
 * stack.
 */
public final class OverrunDetector {
    private static final Logger LOG = LoggerFactory.getLogger(OverrunDetector.class);

    /** Time allowed for cancelled work to return before it is reported. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private final String description;

    /**
     * The thread that is currently subscribing to the work, or null. Subscribing to non-blocking work returns
     * immediately, so if this field stays set, the work is blocking that thread.
     */
    private volatile @Nullable Thread subscribingThread;

    private OverrunDetector(String description) {
        this.description = description;
    }

    /**
     * Wraps the work so that an error is logged if the work still blocks its thread after it was cancelled.
     *
     * @param description names the lock, partition or claim in log messages
     */
    public static <T> Flux<T> monitor(String description, Supplier<? extends Publisher<? extends T>> work) {
        return Flux.defer(() -> {
            OverrunDetector overrun = new OverrunDetector(description);
            Flux<T> monitored = Flux.from(subscriber ->
                    overrun.begin(Flux.defer(() -> Flux.<T>from(nonNull(work.get()))), subscriber));
            return Mono.just(monitored)
                    .hide() // allows cancellation before the work has called onSubscribe
                    .flatMapMany(each -> each)
                    .doOnCancel(() -> Mono.delay(GRACE).subscribe(late -> overrun.reportIfBlocked()));
        });
    }

    private <T> void begin(Flux<T> work, Subscriber<? super T> subscriber) {
        subscribingThread = Thread.currentThread();
        try {
            work.onErrorMap(Exceptions::isFatal, FatalErrors::ordinary).subscribe(subscriber);
        } catch (Error fatal) {
            subscriber.onError(FatalErrors.ordinary(fatal));
        } finally {
            subscribingThread = null;
        }
    }

    /** Rejects the result of a user's work function if it is null. */
    public static <P extends Publisher<?>> P nonNull(@Nullable P work) {
        return Objects.requireNonNull(work, "the work must return a publisher, such as Mono.empty(), not null");
    }

    private void reportIfBlocked() {
        Thread blocked = subscribingThread;
        if (blocked != null) {
            Throwable where = new IllegalStateException("stack trace of the blocked thread");
            where.setStackTrace(blocked.getStackTrace());
            LOG.error(
                    "{} is no longer held, but the work that it protected is still running."
                            + " That work blocks thread {} and cannot be cancelled",
                    description,
                    blocked.getName(),
                    where);
        }
    }
}
