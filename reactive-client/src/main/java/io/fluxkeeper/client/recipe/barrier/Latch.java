package io.fluxkeeper.client.recipe.barrier;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.config.Counter;
import reactor.core.publisher.Mono;

/**
 * A distributed count-down latch, which stays open once it reaches zero. Identified by its path; deleting the path
 * resets it.
 */
public final class Latch {
    private final Counter counted;
    private final long count;

    private Latch(Counter counted, long count) {
        this.counted = counted;
        this.count = count;
    }

    /**
     * Returns the latch at the path.
     *
     * @param count at least 1; all users of the latch must pass the same value
     */
    public static Latch of(String path, long count) {
        if (count < 1) {
            throw new IllegalArgumentException("a latch's count must be 1 or more, not " + count);
        }
        return new Latch(Counter.of(path), count);
    }

    /** Decrements the count and emits the remaining count. */
    public Mono<Long> countDown(FluxkeeperClient client) {
        return counted.add(client, 1).map(now -> Math.max(0, count - now));
    }

    /** Completes when the latch is open. */
    public Mono<Void> opened(FluxkeeperClient client) {
        return counted.values(client)
                .filter(now -> now >= count)
                .next()
                .switchIfEmpty(Mono.error(ClientClosedException::new))
                .then();
    }
}
