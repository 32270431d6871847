package io.fluxkeeper.spring.shedlock;

import io.fluxkeeper.client.support.Shutdown;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.ClockProvider;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Keeps a closing client open until a job has unlocked. ShedLock's lock outlives the session, so it would otherwise stay for its
 * whole {@code lockAtMostFor}. Spring neither awaits nor interrupts a job on a virtual thread. Thread-safe.
 */
final class LockedJob {
    /** An application may also take a lock in order to let it expire. */
    private static final Duration INTERRUPTED_WAIT_MAX = Duration.ofSeconds(30);

    private final Thread thread = Thread.currentThread();
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private final Disposable.Swap expiry = Disposables.swap();

    LockedJob(Shutdown shutdown, Instant lockedUntil) {
        Mono<Void> givenUp = shutdown.overdue()
                .then(Mono.fromRunnable(thread::interrupt))
                .then(Mono.delay(INTERRUPTED_WAIT_MAX))
                .then();
        // The thread that closes the client cannot unlock meanwhile, and neither can one that has ended.
        Disposable step = shutdown.onStop(Mono.defer(() -> thread.equals(Thread.currentThread()) || !thread.isAlive()
                ? Mono.empty()
                : shutdown.keepingSession(Mono.firstWithSignal(ended.asMono(), givenUp))));
        ended.asMono().subscribe(null, null, step::dispose);
        lockedUntil(lockedUntil);
    }

    void lockedUntil(Instant time) {
        long millis = Math.clamp(Duration.between(ClockProvider.now(), time).toMillis(), 0, Integer.MAX_VALUE);
        expiry.update(Mono.delay(Duration.ofMillis(millis)).subscribe(_ -> end()));
    }

    void end() {
        expiry.dispose();
        ended.tryEmitEmpty();
    }
}
