package io.fluxkeeper.client.support;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Exceptions;
import reactor.core.Scannable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Turns the errors that Reactor rethrows, such as a {@link LinkageError}, into failures. They unwind the stack up to the source of
 * the signal, so the subscriber would otherwise wait for ever, and its recipe would never release what it holds.
 */
public final class FatalErrors {
    private static final Logger LOG = LoggerFactory.getLogger(FatalErrors.class);

    /** The context key under which {@code onErrorContinue} stores its strategy. */
    private static final String STRATEGY = "reactor.onNextError.localStrategy";

    /** Bounds the search along a chain of subscribers. */
    private static final int OPERATORS_MAX = 1_000;

    /** The context key of the hook that replaces {@code Hooks.onErrorDropped} for one subscriber. */
    private static final String DROPPED = "reactor.onErrorDropped.local";

    static {
        Schedulers.onScheduleHook(FatalErrors.class.getName(), FatalErrors::guardTask);
    }

    /** Fails the innermost running work that a subscriber belongs to. */
    private static final class Handler {
        private final Consumer<Throwable> onFailure;
        private final @Nullable Handler outer;
        private final boolean ownsStrategy;

        /** Drops an error as if there were no work around it. */
        private final Consumer<Throwable> drop;

        private final AtomicBoolean failed = new AtomicBoolean();
        private volatile boolean cancelled;

        Handler(Consumer<Throwable> onFailure, ContextView context) {
            this.onFailure = onFailure;
            this.outer = context.getOrDefault(Handler.class, null);
            this.ownsStrategy = outer == null ? !context.hasKey(STRATEGY) : outer.ownsStrategy;
            this.drop = outer == null ? thrown -> Operators.onErrorDropped(thrown, Context.of(context)) : outer.drop;
        }

        /** Acts only once, because an error is seen several times while it unwinds the stack. */
        void fail(Throwable thrown) {
            if (!Exceptions.isJvmFatal(thrown) || failed.getAndSet(true)) {
                return;
            }
            if (cancelled && outer != null) {
                outer.fail(thrown); // for example, the outer work has taken one value, and has failed on it
            } else {
                onFailure.accept(ordinary(thrown));
            }
        }
    }

    private FatalErrors() {}

    /** Returns a failure that Reactor signals instead of rethrowing it. */
    public static Throwable ordinary(Throwable failure) {
        return Exceptions.isFatal(failure)
                ? new IllegalStateException("the work failed with " + failure, failure)
                : failure;
    }

    /** Passes the fatal errors in the work to {@code fail}, which must cancel the work. */
    public static <T> Flux<T> intercept(Flux<T> work, ContextView context, Consumer<Throwable> fail) {
        Handler handler = new Handler(fail, context);
        // Mono.fromFuture drops what its subscriber throws.
        Consumer<Throwable> dropped = thrown -> {
            handler.fail(thrown);
            handler.drop.accept(thrown);
        };
        Flux<T> handled = work.doOnCancel(() -> handler.cancelled = true)
                .contextWrite(Context.of(Handler.class, handler, DROPPED, dropped));
        // Operators consult this predicate before they rethrow, which also covers sources other than the client. It
        // continues nothing.
        return !handler.ownsStrategy
                ? handled
                : handled.onErrorContinue(
                        thrown -> {
                            if (Exceptions.isJvmFatal(thrown) && !isSignalled()) {
                                handler.fail(thrown);
                            }
                            return false;
                        },
                        (thrown, value) -> {});
    }

    /** Sees every task that this JVM gives to a Reactor scheduler, and wraps only those of a recipe's work. */
    private static Runnable guardTask(Runnable task) {
        ContextView context = ScheduledTasks.contextOf(task);
        Handler handler = context.getOrDefault(Handler.class, null);
        if (handler == null) {
            return task;
        }
        return () -> {
            try {
                WorkThreads.run(context, task);
            } catch (LinkageError | VirtualMachineError fatal) {
                handler.fail(fatal);
                throw fatal; // the application's handler for uncaught exceptions may want to exit
            }
        };
    }

    /** Whether Reactor consults the predicate about an inner publisher's failure. It passes that on, and the work may handle it. */
    private static boolean isSignalled() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> frame.getClassName().equals(Operators.class.getName()))
                        .findFirst()
                        .filter(frame -> frame.getMethodName().equals("onNextInnerError"))
                        .isPresent());
    }

    /** Reports what the subscribers of a sink throw. The sink itself would swallow the error, or throw it at another subscriber's source. */
    public static <T> Mono<T> guard(Mono<T> source) {
        return new Mono<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> actual) {
                source.subscribe(new Guard<>(actual));
            }
        };
    }

    private record Guard<T>(CoreSubscriber<? super T> actual) implements CoreSubscriber<T> {
        @Override
        public Context currentContext() {
            return actual.currentContext();
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            actual.onSubscribe(subscription);
        }

        @Override
        public void onNext(T value) {
            signal(() -> actual.onNext(value));
        }

        @Override
        public void onError(Throwable failure) {
            signal(() -> actual.onError(failure));
        }

        @Override
        public void onComplete() {
            signal(actual::onComplete);
        }

        private void signal(Runnable signal) {
            try {
                signal.run();
            } catch (LinkageError | VirtualMachineError fatal) {
                report(actual, fatal);
            }
        }
    }

    /** If a subscriber has thrown a fatal error at its source, fails its work, or else the subscriber itself. Never throws. */
    public static void report(CoreSubscriber<?> subscriber, Throwable thrown) {
        if (!Exceptions.isJvmFatal(thrown)) {
            return;
        }
        try {
            Handler handler = subscriber.currentContext().getOrDefault(Handler.class, null);
            if (handler != null) {
                handler.fail(thrown);
            } else {
                stillListening(subscriber).onError(ordinary(thrown));
            }
        } catch (RuntimeException | Error again) {
            LOG.error("a subscriber threw an exception while handling a failure", again);
        }
    }

    /** Skips the operators that have terminated, because they would drop the failure. */
    private static Subscriber<?> stillListening(CoreSubscriber<?> first) {
        Subscriber<?> listening = first;
        Object at = first;
        for (int i = 0; i < OPERATORS_MAX && at instanceof Scannable operator; i++) {
            at = operator.scanUnsafe(Scannable.Attr.ACTUAL);
            if (at instanceof Subscriber<?> next && operator.scanOrDefault(Scannable.Attr.TERMINATED, false)) {
                listening = next;
            }
        }
        return listening;
    }
}
