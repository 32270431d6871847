package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.recipe.lock.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A child process that runs while this process holds a lock. The child inherits this process's standard streams. To
 * stop the child, this class sends SIGTERM to the child and its descendants, and SIGKILL after a grace period.
 */
final class HeldProgram implements AutoCloseable {
    /** The exit code for a program that cannot be started, as in shells. */
    static final int NOT_STARTED = 127;

    /** The environment variable with the fencing token, which increases with each lock holder. */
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
     * Starts the program.
     *
     * @param grace the delay between SIGTERM and SIGKILL
     * @throws IOException if the program cannot be started
     */
    static HeldProgram start(List<String> command, Lease lease, Duration grace) throws IOException {
        ProcessBuilder program = new ProcessBuilder(command).inheritIO();
        program.environment().put(FENCE, Long.toString(lease.fence().number()));
        return new HeldProgram(program.start(), lease, grace);
    }

    /**
     * Waits for the program to exit.
     *
     * @return its exit code, or null if it was stopped because the lock was about to be lost
     */
    @Nullable Integer exitCode() throws InterruptedException {
        CompletableFuture<?> lost = lease.over().toFuture();
        try {
            CompletableFuture.anyOf(process.onExit(), lost).get();
        } catch (ExecutionException unexpected) {
            throw new IllegalStateException(unexpected);
        }
        if (process.isAlive()) {
            ProcessTerminator.stop(process, grace);
            return null;
        }
        lost.cancel(true);
        return process.exitValue();
    }

    /** Stops the program if it is still running, for example when this command is interrupted. */
    @Override
    public void close() {
        if (process.isAlive()) {
            ProcessTerminator.stop(process, grace);
        }
    }
}
