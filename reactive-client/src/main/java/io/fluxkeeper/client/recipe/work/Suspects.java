package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Keeps each suspect job apart from its client's other jobs that have been through repeated crashes, like the writer of a read-write
 * lock. It covers all queues, because a crash ends the whole process. Thread-safe.
 */
final class Suspects {
    /** How long one job can keep others waiting. It may depend on them in a way that the Reactor context does not show. */
    private static final Duration TURN_MAX = Duration.ofHours(1);

    private record Job(boolean suspect, Sinks.Empty<Void> ended) {}

    /** One suspect, or any number of other jobs. Guarded by this object's monitor, and bounded by the consumers' concurrency. */
    private final Map<Claim, Job> running = new LinkedHashMap<>();

    private Suspects() {}

    static Suspects of(FluxkeeperClient client) {
        return ClientInternals.attachment(client, Suspects.class, Suspects::new);
    }

    /** Completes when the job may start. It then counts as running until {@link #end}, the end of its claim or {@link #TURN_MAX}. */
    Mono<Void> awaitStart(Claim claim, boolean suspect) {
        return Mono.deferContextual(context -> context.hasKey(this) ? Mono.empty() : awaitTurn(claim, suspect));
    }

    /** Lets the jobs that are nested in the work run in its turn, if it has one. */
    <T> Flux<T> shareTurn(Claim claim, Flux<T> work) {
        return work.contextWrite(context -> hasTurn(claim) ? context.put(this, claim) : context);
    }

    private synchronized boolean hasTurn(Claim claim) {
        return running.containsKey(claim);
    }

    private Mono<Void> awaitTurn(Claim claim, boolean suspect) {
        return Mono.fromSupplier(() -> startOrFindRival(claim, suspect))
                .flatMap(rival -> rival.ended().asMono().thenReturn(true))
                .defaultIfEmpty(false)
                .repeat()
                .takeWhile(waited -> waited)
                .then();
    }

    private @Nullable Job startOrFindRival(Claim claim, boolean suspect) {
        synchronized (this) {
            Job first = running.values().stream().findFirst().orElse(null);
            if (first != null && (suspect || first.suspect())) {
                return first;
            }
            running.put(claim, new Job(suspect, Sinks.empty()));
        }
        claim.ended().timeout(TURN_MAX, Mono.empty()).subscribe(null, null, () -> end(claim));
        return null;
    }

    void end(Claim claim) {
        Job job;
        synchronized (this) {
            job = running.remove(claim);
        }
        if (job != null) {
            job.ended().tryEmitEmpty();
        }
    }
}
