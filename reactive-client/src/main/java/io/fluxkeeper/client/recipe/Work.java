package io.fluxkeeper.client.recipe;

import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.client.support.FatalErrors;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Wraps work that cannot stop instantly, such as blocking code or work that needs cleanup. A recipe (a lock, election,
 * partition, queue or task) waits for wrapped work to stop before it lets another process take over. Closing the client
 * waits too. The wrapper finds its recipe through the Reactor context, so it must be part of the publisher that you
 * return to the recipe.
 *
 * <pre>{@code
 * lock.using(client, fence -> Work.blocking(() -> export(fence)))
 * election.lead(client, term -> Work.withCleanup(poll(), flush()))
 * }</pre>
 */
public final class Work {
    private Work() {}

    /** Blocking work without a result. */
    @FunctionalInterface
    public interface Action {
        void run() throws Exception;
    }

    /**
     * Runs blocking work on a dedicated thread, which is interrupted when the work must stop. The recipe keeps its lock
     * or other resource until the work has returned, unless the session ends first. Completes empty if the work returns
     * null.
     */
    public static <T> Mono<T> blocking(Callable<? extends @Nullable T> work) {
        return FatalErrors.guard(Mono.create(sink -> new BlockingCall<T>(work, sink).start()));
    }

    /** Like {@link #blocking(Callable)}, for work without a result. */
    public static Mono<Void> blocking(Action work) {
        return blocking(() -> {
            work.run();
            return null;
        });
    }

    /**
     * Runs the work, and subscribes to the cleanup once the work has completed, failed or been cancelled. The recipe
     * keeps its lock or other resource until the cleanup ends. The cleanup is cancelled if the lease runs out or if it
     * takes longer than the session timeout.
     */
    public static <T> Flux<T> withCleanup(Flux<T> work, Publisher<?> cleanup) {
        Mono<Void> cleaned = Flux.from(cleanup).then();
        return Flux.deferContextual(context -> {
            WorkScope scope = WorkScope.of(context);
            return scope == null
                    ? Flux.usingWhen(Mono.just(work), same -> same, ended -> cleaned)
                    : scope.withCleanup(work, cleaned);
        });
    }

    /** Like {@link #withCleanup(Flux, Publisher)}; emits the result after the cleanup. */
    public static <T> Mono<T> withCleanup(Mono<T> work, Publisher<?> cleanup) {
        return withCleanup(work.flux(), cleanup).singleOrEmpty();
    }
}
