package io.fluxkeeper.core.process;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A process started by a {@link Launcher}. A wait that times out, or that the test's timeout interrupts, throws an
 * {@link AssertionError} with the command line and the output so far.
 */
public final class ChildProcess implements AutoCloseable {
    /** Long enough that the test's timeout always comes first. */
    static final Duration UNTIL_INTERRUPTED = Duration.ofDays(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final Process process;
    private final String commandLine;
    private final Path outputFile;
    /** Null if standard error goes to the output file. */
    private final Path errorFile;

    private final List<Path> temporaryFiles;

    /** The exit code of a process, with its final {@link ChildProcess#output} and {@link ChildProcess#errors}. */
    public record Result(int code, String output, String errors) {}

    ChildProcess(Process process, String commandLine, Path outputFile, Path errorFile, List<Path> temporaryFiles) {
        this.process = process;
        this.commandLine = commandLine;
        this.outputFile = outputFile;
        this.errorFile = errorFile;
        this.temporaryFiles = temporaryFiles;
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the standard output so far, including standard error unless the launcher separated it. */
    public String output() {
        return read(outputFile);
    }

    /** Returns the standard error so far if the launcher separated it, and otherwise an empty string. */
    public String errors() {
        return errorFile == null ? "" : read(errorFile);
    }

    /** Writes the text to standard input, and then closes it. */
    public void closeInput(String text) {
        try (OutputStream input = process.getOutputStream()) {
            input.write(text.getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void closeInput() {
        closeInput("");
    }

    /** Returns the first complete line of output that matches. Fails if the process exits without printing one. */
    public String awaitLine(Predicate<String> wanted) {
        while (true) {
            boolean exited = waitFor(POLL_INTERVAL);
            String text = output();
            Optional<String> line = text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .filter(wanted)
                    .findFirst();
            if (line.isPresent()) {
                return line.get();
            }
            if (exited) {
                throw new AssertionError(report("printed no such line and exited with code " + process.exitValue()));
            }
        }
    }

    /** Returns the exit code. The wait is limited only by the test's timeout. */
    public int awaitExit() {
        return awaitExit(UNTIL_INTERRUPTED);
    }

    /** Returns the exit code. If the process exceeds the timeout, kills it and fails. */
    public int awaitExit(Duration timeout) {
        if (!waitFor(timeout)) {
            process.destroyForcibly();
            throw new AssertionError(report("did not exit within " + timeout.toMillis() + " ms"));
        }
        return process.exitValue();
    }

    Result awaitResult(Duration timeout) {
        int code = awaitExit(timeout);
        return new Result(code, output(), errors());
    }

    /** Returns a future that completes with the exit code. */
    public CompletableFuture<Integer> onExit() {
        return process.onExit().thenApply(Process::exitValue);
    }

    /** Sends SIGTERM without waiting. */
    public void terminate() {
        process.destroy();
    }

    /** Sends a signal such as {@code STOP} or {@code CONT}. */
    public void signal(String name) {
        Result sent = Launcher.command("kill", "-" + name, pid()).run(SOON);
        if (sent.code() != 0) {
            throw new AssertionError(report("could not be sent SIG" + name + ": " + sent));
        }
    }

    /** Sends SIGKILL and waits for the exit, even if the test's timeout has interrupted this thread. */
    public void kill() {
        process.destroyForcibly();
        boolean interrupted = Thread.interrupted();
        try {
            awaitExit(SOON);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Kills the process and its descendants if it is still running, and deletes the temporary output files. */
    @Override
    public void close() {
        // Descendants can be found only while their parent is alive.
        List<ProcessHandle> descendants = isAlive() ? process.descendants().toList() : List.of();
        try {
            kill();
        } finally {
            descendants.forEach(ProcessHandle::destroyForcibly);
            delete(temporaryFiles);
        }
    }

    private boolean waitFor(Duration timeout) {
        try {
            return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            String report = report("was still awaited when the test was interrupted");
            Thread.currentThread().interrupt();
            throw new AssertionError(report, e);
        }
    }

    private String report(String problem) {
        return "Process " + pid() + " " + problem + "\n$ " + commandLine + "\n" + output() + errors();
    }

    /** Decodes leniently, because a running process may have written only part of a character. */
    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void delete(List<Path> files) {
        try {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
