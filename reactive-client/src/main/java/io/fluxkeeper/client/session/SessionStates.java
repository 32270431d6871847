package io.fluxkeeper.client.session;

import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.connection.ClientLoop;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Publishes the session state to subscribers. Updated only on the client's event loop. */
final class SessionStates {
    private final ClientLoop loop;
    private final Supplier<Duration> leaseLeft;
    private final Sinks.Many<SessionState> states = Sinks.many().replay().latest();
    private @Nullable SessionState state;
    private @Nullable Disposable leaseEnd;

    /** @param leaseLeft supplies the remaining lease; called on any thread */
    SessionStates(ClientLoop loop, Supplier<Duration> leaseLeft) {
        this.loop = loop;
        this.leaseLeft = leaseLeft;
    }

    /** Emits the current state and then every change. A slow subscriber skips to the latest state. Thread-safe. */
    Flux<SessionState> states() {
        // Recompute the lease on delivery, because a slow subscriber would otherwise get a stale value.
        return states.asFlux()
                .onBackpressureLatest()
                .map(each ->
                        each instanceof SessionState.Suspended ? new SessionState.Suspended(leaseLeft.get()) : each);
    }

    /** Returns the current state, or null before the first connection. */
    @Nullable SessionState state() {
        return state;
    }

    void enter(SessionState next) {
        if (leaseEnd != null) {
            leaseEnd.dispose();
            leaseEnd = null;
        }
        state = next;
        states.tryEmitNext(next);
    }

    /** Emits {@code Suspended} now, and again when the lease runs out. */
    void suspend() {
        Duration left = leaseLeft.get();
        enter(new SessionState.Suspended(left));
        if (!left.isZero()) {
            leaseEnd = loop.after(left, () -> {
                if (state instanceof SessionState.Suspended) {
                    enter(new SessionState.Suspended(Duration.ZERO));
                }
            });
        }
    }

    /** Completes the stream after the terminal state. */
    void complete() {
        states.tryEmitComplete();
    }
}
