package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.loop.Mailbox;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Ends a snapshot transfer that has stopped making progress. The total duration of a transfer is not limited.
 * Thread-safe.
 */
final class TransferTimeout {
    /**
     * The number of progress checks per timeout period. Each check that finds progress notifies the consensus
     * algorithm, which applies the same timeout.
     */
    private static final int CHECKS = 10;

    private final AtomicBoolean progressed = new AtomicBoolean();
    private final Future<?> checks;

    /** The number of consecutive checks that found no progress. Confined to the timer's thread. */
    private int idleChecks;

    /** @param onTimeout receives the reason, on the timer's thread */
    TransferTimeout(ScheduledExecutorService timer, Duration idleMax, Mailbox mailbox, Consumer<String> onTimeout) {
        long interval = idleMax.toNanos() / CHECKS;
        checks = timer.scheduleAtFixedRate(
                () -> {
                    if (progressed.getAndSet(false)) {
                        idleChecks = 0;
                        mailbox.internal(new ReplicaInput.Consensus(new Input.SnapshotProgress()));
                    } else if (++idleChecks == CHECKS) {
                        onTimeout.accept("the snapshot transfer made no progress for " + idleMax);
                    }
                },
                interval,
                interval,
                TimeUnit.NANOSECONDS);
    }

    void progressed() {
        progressed.set(true);
    }

    void cancel() {
        checks.cancel(false);
    }
}
