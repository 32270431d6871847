package io.fluxkeeper.spring.config;

import java.util.Objects;
import java.util.function.Supplier;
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
    private final Sinks.Many<T> values = Sinks.many().replay().latest();
    private volatile T value;
    private volatile boolean valid = true;

    LiveProperties(T first, Supplier<T> binding) {
        this.binding = binding;
        value = first;
        values.tryEmitNext(first);
    }

    /** Returns the current object without blocking. */
    @Override
    public T get() {
        return value;
    }

    /** Streams the current object and then every distinct new one. A slow subscriber gets the latest. */
    public Flux<T> values() {
        return values.asFlux().onBackpressureLatest().distinctUntilChanged();
    }

    boolean isValid() {
        return valid;
    }

    synchronized void rebind() {
        try {
            value = binding.get();
            valid = true;
            values.tryEmitNext(value);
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
