package io.fluxkeeper.samples.processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A child process. Its output is read continuously, since a full pipe would block it, and the last lines are kept for
 * error messages. If the sample runs with {@code java -Dlogs=DIRECTORY}, the full output goes to a file there.
 */
public final class ChildProcess {
    private static final int LINES_KEPT_MAX = 20;
    private static final String LOGS = "logs";

    private final String name;
    private final Process process;
    private final CompletableFuture<String> ready = new CompletableFuture<>();
    /**
     * The most recent output lines, for error messages. The reader thread appends to this deque while other threads
     * read it, so all access must synchronize on it.
     */
    private final Deque<String> lastLines = new ArrayDeque<>();

    private ChildProcess(String name, Process process) {
        this.name = name;
        this.process = process;
    }

    /**
     * Starts the process.
     *
     * @param name the process's name in messages
     * @param readyMark the text in an output line that signals that the process is ready
     */
    public static ChildProcess start(String name, JavaProgram program, String readyMark) throws IOException {
        return start(name, program.builder(), readyMark);
    }

    static ChildProcess start(String name, ProcessBuilder program, String readyMark) throws IOException {
        ChildProcess child =
                new ChildProcess(name, program.redirectErrorStream(true).start());
        Thread reader = new Thread(() -> child.read(readyMark), "output-of-" + name);
        reader.setDaemon(true);
        reader.start();
        return child;
    }

    /**
     * Waits until the process prints its ready line.
     *
     * @throws IOException with a one-line reason if the process does not become ready
     */
    public void awaitReady(Duration timeout) throws IOException, InterruptedException {
        try {
            ready.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            throw new IOException(name + " was not ready within " + timeout.toSeconds() + " s: " + lastWords());
        } catch (ExecutionException ended) {
            throw new IOException(name + " exited before it was ready: " + lastWords(), ended);
        }
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    /** Kills the process, as {@code kill -9} does, and waits for it to exit. */
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        if (!process.waitFor(10, TimeUnit.SECONDS)) {
            throw new IllegalStateException(name + " (pid " + pid() + ") is still running after being killed");
        }
    }

    /** Asks the process to shut down gracefully. */
    public void terminate() {
        process.destroy();
    }

    /** Waits for the process to exit, and kills it after the timeout. */
    public void awaitEnd(Duration timeout) throws InterruptedException {
        if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            kill();
        }
    }

    /**
     * Waits for the process to exit.
     *
     * @throws IOException with the last output lines if the process fails or times out
     */
    void awaitSuccess(Duration timeout) throws IOException, InterruptedException {
        if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            kill();
            throw new IOException(name + " did not finish within " + timeout.toSeconds() + " s: " + lastWords());
        }
        if (process.exitValue() != 0) {
            throw new IOException(name + " failed with exit code " + process.exitValue() + ": " + lastWords());
        }
    }

    private void read(String readyMark) {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
                Writer log = log()) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                log.append(line).append('\n').flush();
                synchronized (lastLines) {
                    if (lastLines.size() == LINES_KEPT_MAX) {
                        lastLines.removeFirst();
                    }
                    lastLines.addLast(line);
                }
                if (line.contains(readyMark)) {
                    ready.complete(line);
                }
            }
            ready.completeExceptionally(new IOException("the process closed its output"));
        } catch (IOException | UncheckedIOException closed) {
            ready.completeExceptionally(closed);
        }
    }

    private Writer log() throws IOException {
        String directory = System.getProperty(LOGS);
        if (directory == null) {
            return Writer.nullWriter();
        }
        Path logs = Files.createDirectories(Path.of(directory));
        return Files.newBufferedWriter(logs.resolve(name.replaceAll("[^\\w-]+", "-") + ".log"));
    }

    /** The last output lines, joined into one line. */
    public String lastWords() {
        synchronized (lastLines) {
            return lastLines.isEmpty() ? "(no output)" : String.join(" | ", lastLines);
        }
    }
}
