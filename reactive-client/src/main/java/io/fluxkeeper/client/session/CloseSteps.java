package io.fluxkeeper.client.session;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** The steps that run before a session is closed. Thread-safe. */
final class CloseSteps {
    private static final Logger LOG = LoggerFactory.getLogger(CloseSteps.class);

    /** The registered steps. The set is insertion-ordered, so that a simulation runs them in a repeatable order. */
    private final Set<Mono<Void>> steps = new LinkedHashSet<>();

    private boolean started;

    Disposable add(Mono<Void> step) {
        Mono<Void> entry = step.doOnError(failure -> LOG.warn("a cleanup step failed during client shutdown", failure))
                .onErrorComplete();
        synchronized (this) {
            if (!started) {
                steps.add(entry);
                return () -> remove(entry);
            }
        }
        return entry.subscribe();
    }

    private synchronized void remove(Mono<Void> entry) {
        steps.remove(entry);
    }

    /**
     * Runs all steps concurrently, waits at most {@code waitMax} for them, and then runs {@code close}. Only the first
     * call to this method has an effect.
     */
    void run(Duration waitMax, Runnable close) {
        List<Mono<Void>> all;
        synchronized (this) {
            if (started) {
                return;
            }
            started = true;
            all = List.copyOf(steps);
        }
        Mono<Void> overdue = Mono.delay(waitMax)
                .doOnNext(late -> LOG.warn(
                        "running recipes did not stop within the session timeout ({} ms); closing the client anyway."
                                + " Raise the session timeout if their cleanup needs more time",
                        waitMax.toMillis()))
                .then();
        Mono.firstWithSignal(Mono.when(all), overdue).subscribe(null, noScheduler -> close.run(), close);
    }
}
