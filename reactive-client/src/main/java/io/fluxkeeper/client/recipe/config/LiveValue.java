package io.fluxkeeper.client.recipe.config;

import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Holds the latest value of a setting for synchronous access. Thread-safe. */
public final class LiveValue<T> implements Supplier<T>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LiveValue.class);

    private final Disposable following;
    private volatile T value;

    LiveValue(T initial, Flux<T> values) {
        this.value = initial;
        this.following = values.subscribe(
                next -> value = next, failed -> LOG.warn("stopped watching a setting; keeping its last value", failed));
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
    }
}
