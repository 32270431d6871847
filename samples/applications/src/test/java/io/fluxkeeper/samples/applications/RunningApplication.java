package io.fluxkeeper.samples.applications;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A built application, running in a child process with the class path that its build resolved for it. */
final class RunningApplication implements AutoCloseable {
    private static final Path BUILT = Path.of("target", "applications");

    private final Process process;
    /** Guarded by its own monitor. The reader thread appends lines and notifies waiting threads. */
    private final List<String> lines = new ArrayList<>();

    private boolean ended;

    private RunningApplication(Process process) {
        this.process = process;
    }

    /** @param name the application's directory name */
    static RunningApplication start(String name, List<String> args) throws IOException {
        return start(
                name,
                List.of("-cp", path(BUILT.resolve(name).resolve("target/classes"), name), "example.Application"),
                args);
    }

    /** Runs the module {@code example} in the given directory, with the application's jars on the module path. */
    static RunningApplication startModule(Path module, String name, List<String> args) throws IOException {
        return start(name, List.of("-p", path(module, name), "-m", "example/example.Application"), args);
    }

    private static String path(Path classes, String name) throws IOException {
        return classes + File.pathSeparator + String.join(File.pathSeparator, classPath(name));
    }

    private static RunningApplication start(String name, List<String> program, List<String> args) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx512m", "-XX:TieredStopAtLevel=1"));
        command.addAll(program);
        command.addAll(args);
        RunningApplication application = new RunningApplication(
                new ProcessBuilder(command).redirectErrorStream(true).start());
        Thread reader = new Thread(application::read, "output-of-" + name);
        reader.setDaemon(true);
        reader.start();
        return application;
    }

    /** The jars that its build resolved for the application. */
    static List<String> classPath(String name) throws IOException {
        return List.of(Files.readString(BUILT.resolve(name).resolve("target/classpath"))
                .strip()
                .split(File.pathSeparator));
    }

    /** Waits for a matching output line. Lines printed before this call also count. */
    String await(Predicate<String> wanted, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        synchronized (lines) {
            for (int next = 0; ; next++) {
                while (next == lines.size()) {
                    long millis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                    if (ended || millis <= 0) {
                        throw new AssertionError("it never said so:\n" + String.join("\n", lines));
                    }
                    lines.wait(millis);
                }
                if (wanted.test(lines.get(next))) {
                    return lines.get(next);
                }
            }
        }
    }

    List<String> lines() {
        synchronized (lines) {
            return List.copyOf(lines);
        }
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    private void read() {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                synchronized (lines) {
                    lines.add(line);
                    lines.notifyAll();
                }
            }
        } catch (IOException | UncheckedIOException closed) {
            // The process was stopped.
        }
        synchronized (lines) {
            ended = true;
            lines.notifyAll();
        }
    }
}
