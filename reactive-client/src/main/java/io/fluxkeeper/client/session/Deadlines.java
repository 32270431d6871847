package io.fluxkeeper.client.session;

import io.fluxkeeper.client.connection.ClientLoop;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/**
 * Times out calls. A timer per call would cost more than the call itself, so all pending calls are scanned several
 * times per timeout period. Confined to the client's event loop.
 */
final class Deadlines {
    /**
     * How many times per timeout period the pending calls are checked for expiry. The resulting interval is kept
     * between {@link #SWEEP_MIN} and {@link #SWEEP_MAX}.
     */
    private static final int SWEEPS_PER_TIMEOUT = 10;

    private static final Duration SWEEP_MIN = Duration.ofMillis(10);
    private static final Duration SWEEP_MAX = Duration.ofSeconds(1);

    /** Passes each pending call to the action, which may fail it. */
    interface PendingCallSource {
        void forEach(Consumer<ClientCall<?>> action);
    }

    private final ClientLoop loop;
    private final Duration timeout;
    private final PendingCallSource unanswered;
    private @Nullable Disposable sweep;

    /** @param timeout the timeout of each call; zero for none */
    Deadlines(ClientLoop loop, Duration timeout, PendingCallSource unanswered) {
        this.loop = loop;
        this.timeout = timeout;
        this.unanswered = unanswered;
    }

    void begin() {
        if (!timeout.isZero()) {
            sweepLater();
        }
    }

    /** Stops checking the pending calls for timeouts. */
    void end() {
        if (sweep != null) {
            sweep.dispose();
        }
    }

    /** Sets the call's deadline, counting from now. */
    void set(ClientCall<?> operation) {
        if (!timeout.isZero()) {
            operation.deadlineNanos = loop.nanos() + timeout.toNanos();
        }
    }

    private void sweepLater() {
        Duration interval = timeout.dividedBy(SWEEPS_PER_TIMEOUT);
        interval = interval.compareTo(SWEEP_MIN) < 0 ? SWEEP_MIN : interval;
        sweep = loop.after(interval.compareTo(SWEEP_MAX) > 0 ? SWEEP_MAX : interval, this::sweep);
    }

    private void sweep() {
        sweepLater();
        long now = loop.nanos();
        unanswered.forEach(operation -> {
            if (operation.deadlineNanos != Long.MAX_VALUE && now - operation.deadlineNanos >= 0) {
                operation.timedOut();
            }
        });
    }
}
