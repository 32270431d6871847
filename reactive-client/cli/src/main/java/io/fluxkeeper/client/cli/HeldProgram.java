package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.recipe.lock.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A program that runs as long as a lock is held, with the streams of this process. It is asked to stop with SIGTERM, and
 * killed with all that it has started if it takes too long.
 */
final class HeldProgram implements AutoCloseable {
    /** As in shells, for a program that cannot be run. */
    static final int NOT_STARTED = 127;

    /** The number that grows with each holder, for systems that refuse a lower one. */
    private static final String FENCE = "FLUXKEEPER_FENCE";

    private final Process process;
    private final Lease lease;
    private final Duration grace;

    private HeldProgram(Process process, Lease lease, Duration grace) {
        this.process = process;
        this.lease = lease;
        this.grace = grace;
    }

    /**
     * Starts it.
     *
     * @param grace from SIGTERM to SIGKILL
     * @throws IOException that says why it cannot be run
     */
    static HeldProgram start(List<String> command, Lease lease, Duration grace) throws IOException {
        ProcessBuilder program = new ProcessBuilder(command).inheritIO();
        program.environment().put(FENCE, Long.toString(lease.fence().number()));
        return new HeldProgram(program.start(), lease, grace);
    }

    /** Waits for its end. @return null if it was stopped because the lock was about to be lost */
    @Nullable Integer exitCode() throws InterruptedException {
        CompletableFuture<?> lost = lease.over().toFuture();
        try {
            CompletableFuture.anyOf(process.onExit(), lost).get();
        } catch (ExecutionException unexpected) {
            throw new IllegalStateException(unexpected);
        }
        if (process.isAlive()) {
            ProgramEnd.stop(process, grace);
            return null;
        }
        lost.cancel(true);
        return process.exitValue();
    }

    /** Stops it if it still runs, as when this command is interrupted. */
    @Override
    public void close() {
        if (process.isAlive()) {
            ProgramEnd.stop(process, grace);
        }
    }
}
