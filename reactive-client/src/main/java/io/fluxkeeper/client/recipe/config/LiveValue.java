package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.support.CopyState;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Holds the latest value of a setting for synchronous access. Thread-safe. */
public final class LiveValue<T> implements Supplier<T>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LiveValue.class);

    private final CopyState state;
    private final Disposable following;
    private volatile T value;

    /** @param values the updates; an empty {@code Optional} leaves the current value unchanged */
    LiveValue(T initial, CopyState state, Flux<Optional<T>> values) {
        this.value = initial;
        this.state = state;
        this.following = values.doOnError(state::onFailure)
                .retryWhen(RetryPolicy.untilPermitted("a live setting"))
                .subscribe(this::onUpdate, this::onEnded, state::onClientClosed);
    }

    private void onUpdate(Optional<T> next) {
        value = next.orElse(value);
        state.onLoaded();
    }

    private void onEnded(Throwable why) {
        LOG.warn("stopped watching a setting after an error", why);
        state.onEnded(why);
    }

    /**
     * Emits this object after the setting has been read for the first time. If the stored value is missing or invalid,
     * {@link #get} then returns the initial value. Fails while the setting cannot be watched. Completes empty if this
     * object is closed.
     */
    public Mono<LiveValue<T>> ready() {
        return state.ready(this);
    }

    /**
     * Returns the latest valid value without blocking, also while the client reconnects. Until this object is {@link #ready}, that
     * is the initial value.
     *
     * @throws IllegalStateException while access to the setting is refused, and after this object or its client has ended
     */
    @Override
    public T get() {
        state.requireFollowed();
        return value;
    }

    /** Stops following changes. */
    @Override
    public void close() {
        following.dispose();
        state.onEnded(null);
    }
}
