package io.fluxkeeper.client.recipe.support;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/** The Reactor context of the blocking work on this thread, which the work's own {@code block()} calls do not inherit. */
public final class BlockingContext {
    private static final ThreadLocal<ContextView> CURRENT = new ThreadLocal<>();

    /** Hidden frames show method references such as {@code sink::tryEmitNext}. */
    private static final StackWalker STACK = StackWalker.getInstance(
            Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE, StackWalker.Option.SHOW_HIDDEN_FRAMES));

    private static final String RECIPES = "io.fluxkeeper.client.recipe.";

    private static final List<Class<?>> SIGNAL_TYPES = List.of(
            Subscriber.class,
            Sinks.Many.class,
            Sinks.Empty.class,
            FluxSink.class,
            MonoSink.class,
            CompletionStage.class);

    /** How a subscription on the work's thread relates to the work. */
    public enum Caller {
        /** The thread blocks until the subscription ends. */
        BLOCKS,
        /** The work itself subscribes, and may or may not wait. */
        SUBSCRIBES,
        /** The work has only emitted a signal, to which some subscriber reacts. */
        UNRELATED
    }

    private BlockingContext() {}

    public static <T> @Nullable T call(ContextView context, Callable<? extends @Nullable T> work) throws Exception {
        CURRENT.set(context);
        try {
            return work.call();
        } finally {
            CURRENT.remove();
        }
    }

    public static ContextView current() {
        return Objects.requireNonNullElse(CURRENT.get(), Context.empty());
    }

    /**
     * Classifies the subscription that is being made on this thread. Only the stack can tell: the subscribers of a sink run on the
     * emitting thread, and their context is as empty as that of {@code block()}.
     */
    public static Caller caller() {
        List<StackWalker.StackFrame> frames = STACK.walk(all -> all.skip(1)
                .takeWhile(frame -> frame.getDeclaringClass() != BlockingContext.class)
                .toList());
        int application = 0;
        while (application < frames.size() && isOperator(frames.get(application).getDeclaringClass())) {
            application++;
        }
        StackWalker.StackFrame entry = frames.get(application - 1);
        if (entry.getMethodName().startsWith("block") || Iterable.class.isAssignableFrom(entry.getDeclaringClass())) {
            return Caller.BLOCKS;
        }
        boolean subscribes = !isSignal(entry.getDeclaringClass())
                && frames.stream().skip(application).noneMatch(frame -> isSignal(frame.getDeclaringClass()));
        return subscribes ? Caller.SUBSCRIBES : Caller.UNRELATED;
    }

    private static boolean isOperator(Class<?> type) {
        return type.getName().startsWith("reactor.")
                || type.getName().startsWith(RECIPES)
                || Publisher.class.isAssignableFrom(type)
                || Subscriber.class.isAssignableFrom(type);
    }

    private static boolean isSignal(Class<?> type) {
        return SIGNAL_TYPES.stream().anyMatch(signal -> signal.isAssignableFrom(type));
    }
}
