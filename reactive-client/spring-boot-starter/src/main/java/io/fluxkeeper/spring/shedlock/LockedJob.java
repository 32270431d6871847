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
    /** How long the client stays open for a job that ignores its interrupt. */
    private static final Duration INTERRUPTED_WAIT_MAX = Duration.ofSeconds(30);

    private final Thread thread = Thread.currentThread();
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private final Disposable.Swap expiry = Disposables.swap();

    LockedJob(Shutdown shutdown, Instant lockedUntil) {
        Disposable step = shutdown.onStop(Mono.defer(() -> awaitEnd(shutdown)));
        ended.asMono().subscribe(null, null, step::dispose);
        lockedUntil(lockedUntil);
    }

    private Mono<Void> awaitEnd(Shutdown shutdown) {
        if (thread.equals(Thread.currentThread()) || !thread.isAlive()) {
            return Mono.empty(); // this thread cannot unlock meanwhile
        }
        if (!thread.isVirtual()) {
            return ended
                    .asMono(); // its pool interrupts it, and it may have left the lock to expire and gone on to other
            // work
        }
        Mono<Long> givenUp =
                shutdown.overdue().then(Mono.fromRunnable(thread::interrupt)).then(Mono.delay(INTERRUPTED_WAIT_MAX));
        return shutdown.keepingSession(Mono.firstWithSignal(ended.asMono(), givenUp.then()));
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
