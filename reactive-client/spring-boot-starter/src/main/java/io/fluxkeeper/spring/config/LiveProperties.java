package io.fluxkeeper.spring.config;

import java.util.Objects;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * A {@code @ConfigurationProperties} object that tracks imported configuration. Inject {@code LiveProperties<Limits>}
 * instead of {@code Limits}. Each change is bound to a new object and validated, so records work and readers never see
 * a partial update. While the configuration is invalid, the last valid object stays in effect.
 */
public final class LiveProperties<T> implements Supplier<T> {
    private static final Logger LOG = LoggerFactory.getLogger(LiveProperties.class);

    private final Supplier<T> binding;
    private final Runnable requireCurrent;
    private final Sinks.Many<T> values = Sinks.many().replay().latest();
    private volatile T value;
    private volatile boolean valid = true;

    LiveProperties(T first, Supplier<T> binding, Runnable requireCurrent) {
        this.requireCurrent = requireCurrent;
        this.binding = binding;
        value = first;
        values.tryEmitNext(first);
    }

    /** Returns properties that never change, for a test of the code that reads them. */
    public static <T> LiveProperties<T> of(T value) {
        return new LiveProperties<>(value, () -> value, () -> {});
    }

    /** Like {@link #of(Object)}, but each of the changes replaces the current object. */
    public static <T> LiveProperties<T> of(T first, Publisher<? extends T> changes) {
        LiveProperties<T> properties = of(first);
        Flux.from(changes)
                .subscribe(
                        properties::set,
                        failed -> LOG.error("The changes of LiveProperties have failed", failed),
                        properties::end);
        return properties;
    }

    /**
     * Returns the current object without blocking, also during an outage.
     *
     * @throws IllegalStateException while access to an import that has been read is refused, and after the client or the
     *     application has ended
     */
    @Override
    public T get() {
        requireCurrent.run();
        return value;
    }

    /** Streams the current object and then every distinct new one. A slow subscriber gets the latest. Fails at the start where {@link #get} throws. */
    public Flux<T> values() {
        return Flux.defer(() -> {
            requireCurrent.run();
            return values.asFlux().onBackpressureLatest().distinctUntilChanged();
        });
    }

    boolean isValid() {
        return valid;
    }

    private synchronized void set(T next) {
        value = next;
        valid = true;
        values.tryEmitNext(next);
    }

    synchronized void rebind() {
        try {
            set(binding.get());
        } catch (BeansException invalid) {
            valid = false;
            LOG.warn(
                    "The new configuration is invalid, so {} keeps its last valid value. {}: {}",
                    value.getClass().getName(),
                    Objects.requireNonNullElse(invalid.getCause(), invalid).getMessage(),
                    invalid.getMostSpecificCause().getMessage());
        }
    }

    synchronized void end() {
        values.tryEmitComplete();
    }
}
