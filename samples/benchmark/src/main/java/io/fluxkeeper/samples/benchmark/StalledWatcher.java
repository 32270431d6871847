package io.fluxkeeper.samples.benchmark;

import java.time.Duration;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A watcher that requests one event, and then nothing until it is told to catch up. */
final class StalledWatcher {
    /** Replays the number of the latest event. */
    private final Sinks.Many<Long> received = Sinks.many().replay().latestOrDefault(0L);

    private final Watcher watcher;

    StalledWatcher(Consumer<Throwable> onFailure) {
        watcher = new Watcher(1, received::tryEmitNext, failure -> {
            received.tryEmitError(failure);
            onFailure.accept(failure);
        });
    }

    Watcher watcher() {
        return watcher;
    }

    /** Requests all remaining events. Completes when the watcher has received this many, and fails otherwise. */
    Mono<Void> catchUp(long changes, Duration timeout) {
        return Mono.fromRunnable(watcher::requestUnbounded)
                .thenMany(received.asFlux())
                .filter(number -> number >= changes)
                .next()
                .timeout(
                        timeout,
                        Mono.error(() -> new IllegalStateException("an event was lost: the stalled watcher has not"
                                + " received all " + changes + " changes within " + timeout.toSeconds() + " s")))
                .then();
    }
}
