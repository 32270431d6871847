package io.fluxkeeper.client.recipe.support;

import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/** The Reactor context of the blocking work on this thread, which the work's own {@code block()} calls do not inherit. */
public final class BlockingContext {
    private static final ThreadLocal<ContextView> CURRENT = new ThreadLocal<>();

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
}
