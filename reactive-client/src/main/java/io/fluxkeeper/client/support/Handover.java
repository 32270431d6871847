package io.fluxkeeper.client.support;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;

/**
 * Frees a resource that its subscriber never receives. If Reactor's {@code timeout} fires while a value is on its way, the
 * operator drops the value. The source cannot tell that from its cancellation, because operators such as {@code next}
 * also cancel when they accept a value. Reactor reports the drop only to a global hook, which it chains with other hooks.
 */
public final class Handover {
    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);

    /** The resource that this thread is emitting for the first time. A later drop of the same object means nothing. */
    private record Emission(Object resource, Runnable free) {}

    private static final ThreadLocal<@Nullable Emission> CURRENT = new ThreadLocal<>();

    static {
        Hooks.onNextDropped(Handover::dropped);
    }

    private Handover() {}

    /** Runs {@code onNext}, which emits a new resource, and runs {@code free} if the subscriber drops that resource. */
    public static void emit(Object resource, Runnable onNext, Runnable free) {
        Emission outer = CURRENT.get();
        CURRENT.set(new Emission(resource, free));
        try {
            onNext.run();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Runs {@code free} if the subscriber drops the resource or cancels, unless it cancels in order to accept the resource. */
    @SuppressWarnings("ReferenceEquality")
    public static <T> Mono<T> freeOnCancel(Mono<T> resource, Runnable free) {
        return new Mono<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> actual) {
                resource.doOnCancel(() -> {
                            Emission emission = CURRENT.get();
                            if (emission == null || emission.free != free) {
                                free.run();
                            }
                        })
                        .subscribe(new SignalRelay<T>(actual) {
                            @Override
                            void relay(@Nullable T value, Runnable signal) {
                                if (value == null) {
                                    signal.run();
                                } else {
                                    emit(value, signal, free);
                                }
                            }
                        });
            }
        };
    }

    @SuppressWarnings("ReferenceEquality")
    private static void dropped(Object value) {
        Emission emission = CURRENT.get();
        if (emission != null && emission.resource == value) {
            emission.free.run();
        } else {
            LOG.debug("onNextDropped: {}", value); // as Reactor does when there is no hook
        }
    }
}
