package io.fluxkeeper.client.support;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.util.context.Context;

/** Passes signals on unchanged, and lets a subclass surround them. It prevents operator fusion, which would bypass the subclass. */
abstract class SignalRelay<T> implements CoreSubscriber<T>, Subscription {
    private final CoreSubscriber<? super T> actual;
    private @Nullable Subscription upstream;

    SignalRelay(CoreSubscriber<? super T> actual) {
        this.actual = actual;
    }

    /**
     * Must run {@code signal}, which calls the subscriber.
     *
     * @param value null for a terminal signal
     */
    abstract void relay(@Nullable T value, Runnable signal);

    @Override
    public Context currentContext() {
        return actual.currentContext();
    }

    @Override
    public final void onSubscribe(Subscription subscription) {
        upstream = subscription;
        actual.onSubscribe(this);
    }

    @Override
    public final void onNext(T value) {
        relay(value, () -> actual.onNext(value));
    }

    @Override
    public void onError(Throwable failure) {
        relay(null, () -> actual.onError(failure));
    }

    @Override
    public final void onComplete() {
        relay(null, actual::onComplete);
    }

    @Override
    public void request(long n) {
        Objects.requireNonNull(upstream).request(n);
    }

    @Override
    public void cancel() {
        Objects.requireNonNull(upstream).cancel();
    }
}
