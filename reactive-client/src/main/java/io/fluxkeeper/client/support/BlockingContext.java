package io.fluxkeeper.client.support;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Operators;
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

    private static final List<Class<?>> SIGNAL_TYPES =
            List.of(Subscriber.class, Sinks.Many.class, Sinks.Empty.class, FluxSink.class, MonoSink.class);

    /** The methods of a future that run other callers' callbacks. */
    private static final Set<String> COMPLETIONS =
            Set.of("complete", "completeExceptionally", "cancel", "postComplete");

    /** How a subscription on the work's thread relates to the work. */
    public enum Caller {
        /** The thread blocks until the subscription ends. */
        BLOCKS,
        /** The work itself subscribes, and may or may not wait. */
        SUBSCRIBES,
        /** Like {@link #SUBSCRIBES}, but the work gets a future, for which it probably waits. */
        TAKES_FUTURE,
        /** The work has only emitted a signal, to which some subscriber reacts. */
        UNRELATED
    }

    /** Tested when blocking work first asks for a lock. */
    private static final class Supported {
        static final boolean STACKS = ReactorAssumptions.holds(
                Supported::probe, "Work.blocking cannot re-enter a lock, and waits for a lock that it already holds");

        private static boolean probe() {
            List<Caller> seen = new ArrayList<>();
            Mono<Boolean> call = new Mono<>() {
                @Override
                public void subscribe(CoreSubscriber<? super Boolean> actual) {
                    seen.add(classify());
                    Operators.complete(actual);
                }
            };
            Sinks.Empty<Void> sink = Sinks.empty();
            sink.asMono().then(call).subscribe();
            isolated(sink::tryEmitEmpty);
            try {
                isolated(() -> call.block());
            } catch (IllegalStateException mustNotBlock) {
                // A simulation's thread may not block, but the subscription has been made.
            }
            isolated(() -> call.subscribe());
            isolated(() -> call.toFuture().isDone());
            return seen.equals(List.of(Caller.UNRELATED, Caller.BLOCKS, Caller.SUBSCRIBES, Caller.TAKES_FUTURE));
        }
    }

    private BlockingContext() {}

    /** Hides the caller's frames from {@link #classify}, which stops at a frame of this class. */
    private static void isolated(Runnable code) {
        code.run();
    }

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
        return Supported.STACKS ? classify() : Caller.UNRELATED;
    }

    private static Caller classify() {
        List<StackWalker.StackFrame> frames =
                STACK.walk(all -> all.dropWhile(frame -> frame.getDeclaringClass() == BlockingContext.class)
                        .takeWhile(frame -> frame.getDeclaringClass() != BlockingContext.class)
                        .toList());
        int application = 0;
        while (application < frames.size() && isOperator(frames.get(application).getDeclaringClass())) {
            application++;
        }
        if (blocks(frames.get(application - 1))) {
            return Caller.BLOCKS;
        }
        if (emits(frames.subList(application - 1, frames.size()))) {
            return Caller.UNRELATED;
        }
        return frames.get(application - 1).getMethodName().equals("toFuture") ? Caller.TAKES_FUTURE : Caller.SUBSCRIBES;
    }

    private static boolean blocks(StackWalker.StackFrame entry) {
        return entry.getMethodName().startsWith("block") || Iterable.class.isAssignableFrom(entry.getDeclaringClass());
    }

    /** Whether the frames, innermost first, deliver a signal. Those of a pipeline for which the work blocks are the work's own. */
    private static boolean emits(List<StackWalker.StackFrame> frames) {
        boolean own = false;
        for (int i = frames.size() - 1; i >= 0; i--) {
            StackWalker.StackFrame frame = frames.get(i);
            own = isOperator(frame.getDeclaringClass()) && (own || blocks(frame));
            if (!own && isSignal(frame)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOperator(Class<?> type) {
        return type.getName().startsWith("reactor.")
                || type.getName().startsWith(RECIPES)
                || Publisher.class.isAssignableFrom(type)
                || Subscriber.class.isAssignableFrom(type);
    }

    private static boolean isSignal(StackWalker.StackFrame frame) {
        Class<?> type = frame.getDeclaringClass();
        return CompletionStage.class.isAssignableFrom(type)
                ? COMPLETIONS.contains(frame.getMethodName())
                : SIGNAL_TYPES.stream().anyMatch(signal -> signal.isAssignableFrom(type));
    }
}
