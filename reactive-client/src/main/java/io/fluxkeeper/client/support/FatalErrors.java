package io.fluxkeeper.client.support;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Exceptions;
import reactor.core.Scannable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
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

    /** The context key that marks the strategy as the client's own, which a nested work may replace. */
    private static final Object OWN_STRATEGY = new Object();

    /** Tested when the first work starts. */
    private static final class Supported {
        static final boolean STRATEGY = ReactorAssumptions.holds(
                FatalErrors::probeStrategy, "a LinkageError in an operator may leave a recipe's work hanging");
        static final boolean DROP_HOOK = ReactorAssumptions.holds(
                FatalErrors::probeDropHook, "a LinkageError after Mono.fromFuture may leave a recipe's work hanging");
    }

    private FatalErrors() {}

    /** Returns a failure that Reactor signals instead of rethrowing it. */
    public static Throwable ordinary(Throwable failure) {
        return Exceptions.isFatal(failure)
                ? new IllegalStateException("the work failed with " + failure, failure)
                : failure;
    }

    /** Passes the fatal errors in the work to {@code fail}, which must cancel the work. */
    public static <T> Flux<T> intercept(
            Flux<T> work, ContextView context, RunningWork.Resource resource, Consumer<Throwable> fail) {
        RunningWork running = new RunningWork(context, resource, fail);
        Context added = Context.empty();
        if (Supported.DROP_HOOK) {
            // Mono.fromFuture drops what its subscriber throws.
            Consumer<Throwable> dropped = thrown -> {
                running.fail(thrown);
                Operators.onErrorDropped(thrown, Context.of(running.outermostContext()));
            };
            added = Context.of(DROPPED, dropped);
        }
        boolean ownStrategy = context.hasKey(OWN_STRATEGY);
        if (!Supported.STRATEGY || context.hasKey(STRATEGY) && !ownStrategy) {
            return running.mark(work, added);
        }
        // Operators consult this predicate before they rethrow, which also covers sources other than the client. It
        // continues nothing.
        return running.mark(work, ownStrategy ? added : added.put(OWN_STRATEGY, true))
                .onErrorContinue(
                        thrown -> {
                            if (Exceptions.isJvmFatal(thrown) && !isSignalled()) {
                                running.fail(thrown);
                            }
                            return false;
                        },
                        (thrown, value) -> {});
    }

    /**
     * Keeps a subscriber's {@code onErrorContinue} from reaching the work, whose failure it would turn into success. It must follow
     * every operator of the recipe that supports {@code onErrorContinue}, such as the {@code flatMap} that subscribes to the work.
     */
    public static <T> Flux<T> isolate(Flux<T> recipe) {
        return recipe.contextWrite(Context.of(OWN_STRATEGY, true)).onErrorStop();
    }

    /** Offers a failure of isolated work to the subscriber's {@code onErrorContinue}. Returns whether that has accepted it. */
    public static boolean isContinued(Throwable failure, @Nullable Object value, ContextView subscriber) {
        return subscriber.hasKey(STRATEGY)
                && Operators.onNextError(value, ordinary(failure), Context.of(subscriber)) == null;
    }

    private static boolean probeStrategy() {
        RuntimeException probe = new IllegalStateException("a test of Reactor's error strategy");
        Flux<Boolean> hasKey = Flux.deferContextual(context -> Flux.just(context.hasKey(STRATEGY)))
                .hide()
                .filter(found -> found);
        Flux<Boolean> thrown = hasKey.doOnNext(found -> {
            throw probe;
        });
        Flux<Object> signalled = hasKey.flatMap(found -> Mono.error(probe).hide());
        return verdictsOn(thrown).equals(Set.of(false)) && verdictsOn(signalled).equals(Set.of(true));
    }

    private static Set<Boolean> verdictsOn(Flux<?> failing) {
        Set<Boolean> verdicts = new HashSet<>();
        failing.onErrorContinue(
                        thrown -> {
                            verdicts.add(isSignalled());
                            return false;
                        },
                        (thrown, value) -> {})
                .onErrorComplete()
                .subscribe();
        return verdicts;
    }

    private static boolean probeDropHook() {
        List<Throwable> seen = new ArrayList<>();
        Consumer<Throwable> hook = seen::add;
        Operators.onErrorDropped(new IllegalStateException("a test of Reactor's hooks"), Context.of(DROPPED, hook));
        return !seen.isEmpty();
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
                RunningWork work = RunningWork.current();
                source.subscribe(new SignalRelay<T>(actual) {
                    @Override
                    void relay(@Nullable T value, Runnable signal) {
                        try {
                            RunningWork.run(work, signal);
                        } catch (LinkageError | VirtualMachineError fatal) {
                            report(actual, fatal);
                        }
                    }
                });
            }
        };
    }

    /** If a subscriber has thrown a fatal error at its source, fails its work, or else the subscriber itself. Never throws. */
    public static void report(CoreSubscriber<?> subscriber, Throwable thrown) {
        if (!Exceptions.isJvmFatal(thrown)) {
            return;
        }
        try {
            RunningWork work = RunningWork.of(subscriber.currentContext());
            if (work != null) {
                work.fail(thrown);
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
