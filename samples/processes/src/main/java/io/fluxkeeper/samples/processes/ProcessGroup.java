package io.fluxkeeper.samples.processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Child processes and a temporary directory for their data. When this process exits, except by SIGKILL, the children
 * are stopped and the directory is deleted.
 */
public final class ProcessGroup implements AutoCloseable {
    private static final Duration STOP_TIME = Duration.ofSeconds(5);

    /**
     * The {@code readyMark} for a process that never signals readiness. It cannot match, because no output line
     * contains a line break.
     */
    private static final String NEVER_READY = "\n";

    private final Path directory;
    /** The children's temporary directory. It is deleted with the group, because a killed process cannot clean up. */
    private final Path temporary;

    private final List<ChildProcess> processes = new CopyOnWriteArrayList<>();
    private final Thread onShutdown;
    /**
     * Whether forced cleanup has begun. No process may start after that, because nothing would stop it. Guarded by
     * this.
     */
    private boolean isAbandoned;

    /**
     * Creates an empty group and its temporary directory.
     *
     * @param name the prefix of the temporary directory's name
     */
    public ProcessGroup(String name) throws IOException {
        directory = Files.createTempDirectory(name);
        temporary = Files.createDirectory(directory.resolve("tmp"));
        onShutdown = new Thread(this::abandon, name + "-shutdown");
        Runtime.getRuntime().addShutdownHook(onShutdown);
    }

    /** The directory for the processes' data. */
    public Path directory() {
        return directory;
    }

    /**
     * Starts a process in this group.
     *
     * @param name the process's name in messages
     * @param readyMark the text in an output line that signals that the process is ready
     */
    public ChildProcess start(String name, JavaProgram program, String readyMark) throws IOException {
        return start(name, program.withTemporaryFilesIn(temporary).builder(), readyMark);
    }

    /** Like {@link #start(String, JavaProgram, String)}, for any executable. */
    public synchronized ChildProcess start(String name, ProcessBuilder program, String readyMark) throws IOException {
        if (isAbandoned) {
            throw new IOException(name + " was not started because the sample is shutting down");
        }
        ChildProcess process = ChildProcess.start(name, program, readyMark);
        processes.add(process);
        return process;
    }

    /**
     * Runs a program to completion.
     *
     * @throws IOException with the last output lines if the program fails or times out
     */
    public void run(String name, JavaProgram program, Duration atMost) throws IOException, InterruptedException {
        start(name, program, NEVER_READY).awaitSuccess(atMost);
    }

    /** Like {@link #run(String, JavaProgram, Duration)}, for any executable. */
    public void run(String name, ProcessBuilder program, Duration atMost) throws IOException, InterruptedException {
        start(name, program, NEVER_READY).awaitSuccess(atMost);
    }

    /** Stops all processes and deletes their data. A process that does not stop in time is killed. */
    @Override
    public void close() throws IOException, InterruptedException {
        processes.forEach(ChildProcess::terminate);
        for (ChildProcess process : processes) {
            process.awaitEnd(STOP_TIME);
        }
        TemporaryData.delete(directory);
        try {
            Runtime.getRuntime().removeShutdownHook(onShutdown);
        } catch (IllegalStateException shuttingDown) {
            // The shutdown hook is already running, and will find nothing left to clean up.
        }
    }

    /** Kills all processes immediately and deletes their data. */
    void abandon() {
        synchronized (this) {
            isAbandoned = true;
        }
        try {
            for (ChildProcess process : processes) {
                process.kill();
            }
            TemporaryData.delete(directory);
        } catch (IOException notRemoved) {
            System.err.println("could not remove " + directory + ": " + notRemoved.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
