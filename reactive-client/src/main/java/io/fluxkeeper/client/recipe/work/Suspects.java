package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.FluxkeeperClient;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Mono;

/** Lets the suspect elements of all of a client's queues take turns, because a crash ends the whole process. Thread-safe. */
final class Suspects {
    // Guarded by this object's monitor, and bounded by the consumers' concurrency.
    private final Set<Mono<Void>> turns = new LinkedHashSet<>();
    private final Map<Claim, Mono<Void>> refunds = new LinkedHashMap<>();

    private Suspects() {}

    static Suspects of(FluxkeeperClient client) {
        return client.attachment(Suspects.class, Suspects::new);
    }

    /**
     * Queues a turn. The result completes when the earlier turns are over, and the starts of the suspects that have outlived
     * theirs no longer count.
     *
     * @param turn completes when it is over
     */
    synchronized Mono<Void> enqueue(Mono<Void> turn) {
        Mono<Void> earlier = Mono.when(List.copyOf(turns));
        turns.add(turn);
        turn.subscribe(null, null, () -> remove(turn));
        return earlier.then(Mono.defer(this::takeRefunds));
    }

    /** @param refund takes this start out of the element's count, and must not fail */
    synchronized void started(Claim claim, Mono<Void> refund) {
        refunds.put(claim, refund);
        claim.ended().subscribe(null, null, () -> ended(claim));
    }

    private synchronized Mono<Void> takeRefunds() {
        Mono<Void> all = Mono.when(List.copyOf(refunds.values()));
        refunds.clear();
        return all;
    }

    private synchronized void remove(Mono<Void> turn) {
        turns.remove(turn);
    }

    private synchronized void ended(Claim claim) {
        refunds.remove(claim);
    }
}
