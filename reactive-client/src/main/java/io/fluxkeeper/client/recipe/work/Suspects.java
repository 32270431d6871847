package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.FluxkeeperClient;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Keeps each suspect job apart from its client's other jobs that have been through repeated crashes, like the writer of a read-write
 * lock. It covers all queues, because a crash ends the whole process. Thread-safe.
 */
final class Suspects {
    private record Job(boolean suspect, Sinks.Empty<Void> ended) {}

    /** One suspect, or any number of other jobs. Guarded by this object's monitor, and bounded by the consumers' concurrency. */
    private final Map<Claim, Job> running = new LinkedHashMap<>();

    private Suspects() {}

    static Suspects of(FluxkeeperClient client) {
        return client.attachment(Suspects.class, Suspects::new);
    }

    /** Completes when the job may start. It then counts as running until {@link #end} or the end of its claim. */
    Mono<Void> awaitStart(Claim claim, boolean suspect) {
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
        claim.ended().subscribe(null, null, () -> end(claim));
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
