package io.fluxkeeper.client.recipe.leader;

import io.fluxkeeper.client.recipe.lock.Fence;
import java.util.Objects;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** One period of leadership. */
public final class Term {
    private final Fence fence;
    private final Sinks.Empty<Void> resigned;
    private final Mono<Void> over;

    Term(Fence fence, Sinks.Empty<Void> resigned, Mono<Void> over) {
        this.fence = fence;
        this.resigned = resigned;
        this.over = over;
    }

    /**
     * Creates a term for a test, which needs neither an election nor a client. Its fence has the given number, and fails every write.
     * {@link #resign} does nothing.
     *
     * @throws IllegalArgumentException if the number is negative
     */
    public static Term of(long fenceNumber) {
        return of(Fence.ofTest(fenceNumber));
    }

    /** Like {@link #of(long)}, for work that writes through its fence. The fence of any lock will do. */
    public static Term of(Fence fence) {
        return new Term(Objects.requireNonNull(fence, "fence"), Sinks.empty(), Mono.empty());
    }

    /** The fence for the leader's writes. The service rejects fenced writes from a deposed leader. */
    public Fence fence() {
        return fence;
    }

    /**
     * Ends this term: cancels the work and rejoins at the back of the candidate queue. Completes when another candidate
     * can become leader. The leader's work may itself call this method, because cancelling the returned {@code Mono}
     * does not stop the resignation.
     */
    public Mono<Void> resign() {
        return Mono.defer(() -> {
            resigned.tryEmitEmpty();
            return over;
        });
    }
}
