package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.support.FatalErrors;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Holds the latest value of a setting for synchronous access. Thread-safe. */
public final class LiveValue<T> implements Supplier<T>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LiveValue.class);

    /** Replaced when the setting becomes readable after {@link #ready} has failed. */
    private volatile Sinks.One<LiveValue<T>> ready = Sinks.one();

    private volatile boolean unreadable;
    private final Disposable following;
    private volatile T value;

    /** @param values the updates; an empty {@code Optional} leaves the current value unchanged */
    LiveValue(T initial, Flux<Optional<T>> values) {
        this.value = initial;
        this.following = values.doOnError(this::onFailure)
                .retryWhen(RetryPolicy.untilPermitted("a live setting"))
                .subscribe(
                        next -> {
                            value = next.orElse(value);
                            if (unreadable) {
                                unreadable = false;
                                ready = Sinks.one();
                            }
                            ready.tryEmitValue(this);
                        },
                        failed -> LOG.warn(
                                "stopped watching a setting after an error; the last value stays in effect", failed),
                        () -> ready.tryEmitEmpty());
    }

    private void onFailure(Throwable failure) {
        unreadable = true;
        ready.tryEmitError(failure);
    }

    /**
     * Emits this object after the setting has been read for the first time. If the stored value is missing or invalid,
     * {@link #get} still returns the initial value. Fails if the setting cannot be watched. Completes empty if this
     * object is closed first.
     */
    public Mono<LiveValue<T>> ready() {
        return Mono.defer(() -> FatalErrors.guard(ready.asMono()));
    }

    /** Returns the latest value without blocking. */
    @Override
    public T get() {
        return value;
    }

    /** Stops following changes. The last value remains available. */
    @Override
    public void close() {
        following.dispose();
        ready.tryEmitEmpty();
    }
}
