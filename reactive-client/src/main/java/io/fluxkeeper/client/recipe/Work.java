package io.fluxkeeper.client.recipe;

import io.fluxkeeper.client.recipe.support.WorkScope;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Work that takes time to stop. A lock, election, partition, queue or task waits for such work before it lets another
 * process take over, and so does closing the client. The recipe is found through the Reactor context, so the result
 * must be part of the publisher that you return to the recipe.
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
     * Runs blocking work on a thread of its own, which is interrupted when the work must stop. The recipe releases only
     * after the work has returned, unless the session ends first. Completes empty if the work returns null.
     */
    public static <T> Mono<T> blocking(Callable<? extends @Nullable T> work) {
        return Mono.create(sink -> new BlockingCall<T>(work, sink).start());
    }

    /** Like {@link #blocking(Callable)}, for work without a result. */
    public static Mono<Void> blocking(Action work) {
        return blocking(() -> {
            work.run();
            return null;
        });
    }

    /**
     * Subscribes to the cleanup after the work has completed, failed or been cancelled. The recipe releases only after
     * the cleanup, which is cancelled when the lease runs out, and after one session timeout at the latest.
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
