package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.FluxkeeperClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Gives each suspect element a turn in which none of its rivals starts. Its rivals are the elements of its own queue, and the
 * redelivered elements of the client's other queues, because a crash ends the whole process. Thread-safe.
 */
final class Suspects {
    // Guarded by this object's monitor, and bounded by the consumers' concurrency.
    private final Set<Claim> running = new LinkedHashSet<>();

    /** A rival subscribes to a suspect's turn, which completes when the rival may start. */
    private final Map<Claim, Mono<Void>> turns = new LinkedHashMap<>();

    private Suspects() {}

    static Suspects of(FluxkeeperClient client) {
        return client.attachment(Suspects.class, Suspects::new);
    }

    /** Counts the element as running, unless it must wait for a suspect. */
    synchronized boolean tryStart(Claim claim) {
        boolean free =
                turns.isEmpty() || rivals(claim, turns.keySet()).findAny().isEmpty();
        if (free) {
            start(claim);
        }
        return free;
    }

    /** Completes when an element that is not suspect may start. */
    Mono<Void> awaitStart(Claim claim) {
        return Mono.defer(
                () -> tryStart(claim) ? Mono.empty() : turnsBefore(claim).then(awaitStart(claim)));
    }

    /**
     * Queues a suspect's turn. When that begins, the result emits whether the suspect is alone.
     *
     * @param quietWait how long the suspect waits for running rivals
     * @param length how long it then keeps rivals from starting
     * @param survived runs before the first rival starts beside the suspect, and must not fail
     */
    synchronized Mono<Boolean> awaitTurn(Claim claim, Duration quietWait, Duration length, Mono<Void> survived) {
        Mono<Void> quiet = Mono.when(rivals(claim, running).map(Claim::ended).toList())
                .timeout(quietWait, Mono.empty())
                .and(turnsBefore(claim));
        Sinks.Empty<Void> timeUp = Sinks.empty();
        turns.put(
                claim,
                claim.ended()
                        .or(timeUp.asMono().then(survived))
                        .doOnSuccess(over -> endTurn(claim))
                        .cache());
        // This subscriber precedes those that wait for the turn, so the next suspect finds this one gone.
        claim.ended().subscribe(null, null, () -> ended(claim));
        return quiet.then(Mono.fromSupplier(() -> {
            Mono.delay(length).takeUntilOther(claim.ended()).subscribe(late -> timeUp.tryEmitEmpty());
            return startSuspect(claim);
        }));
    }

    private synchronized boolean startSuspect(Claim claim) {
        boolean alone = rivals(claim, running).findAny().isEmpty();
        start(claim);
        return alone;
    }

    private synchronized Mono<Void> turnsBefore(Claim claim) {
        return Mono.when(rivals(claim, turns.keySet()).map(turns::get).toList());
    }

    private static Stream<Claim> rivals(Claim claim, Set<Claim> others) {
        return others.stream()
                .filter(other -> claim.isRedelivered() && other.isRedelivered()
                        || Objects.equals(claim.path().parent(), other.path().parent()));
    }

    private void start(Claim claim) {
        running.add(claim);
        claim.ended().subscribe(null, null, () -> ended(claim));
    }

    private synchronized void endTurn(Claim claim) {
        turns.remove(claim);
    }

    private synchronized void ended(Claim claim) {
        running.remove(claim);
        turns.remove(claim);
    }
}
