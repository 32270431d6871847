package io.fluxkeeper.core.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Configures and starts the child processes of tests. One launcher can start any number of processes.
 *
 * <p>Arguments are converted to strings, and a collection contributes one argument per element. {@code JAVA_HOME} is
 * set to the test's JDK. Output always goes to files, so a child never blocks on a full pipe. By default, standard
 * output and standard error share a temporary file that {@link ChildProcess#close} deletes.
 */
public final class Launcher {
    private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));

    /** The class path of the running test. */
    public static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    private final ProcessBuilder builder = new ProcessBuilder().redirectErrorStream(true);
    private Path output;
    private Path errors;
    private boolean append;

    private Launcher() {
        environment("JAVA_HOME", JAVA_HOME.toString());
        // Otherwise bin/fluxkeeper would archive each test's installation into the developer's cache.
        environment("FLUXKEEPER_CACHE", "off");
    }

    /** Launches any program. */
    public static Launcher command(Object... command) {
        return new Launcher().arguments(command);
    }

    /** Launches the test's JVM. Continue with {@link #main}, {@link #jar} or {@link #arguments}. */
    public static Launcher java(Object... options) {
        return command(jdkTool("java")).arguments(options);
    }

    /** Returns the path of a program in the test's JDK, such as {@code keytool}. */
    public static Path jdkTool(String name) {
        return JAVA_HOME.resolve("bin").resolve(name);
    }

    /** Runs a main class with the test's class path. */
    public Launcher main(Class<?> mainClass, Object... arguments) {
        return main(mainClass.getName(), arguments);
    }

    /** Runs a main class, or the source file of a single-file program, with the test's class path. */
    public Launcher main(String program, Object... arguments) {
        return arguments("-cp", CLASS_PATH, program).arguments(arguments);
    }

    public Launcher jar(Path jar, Object... arguments) {
        return arguments("-jar", jar).arguments(arguments);
    }

    /** Appends to the command line. */
    public Launcher arguments(Object... arguments) {
        for (Object argument : arguments) {
            if (argument instanceof Collection<?> several) {
                arguments(several.toArray());
            } else {
                builder.command().add(argument.toString());
            }
        }
        return this;
    }

    public Launcher environment(String name, String value) {
        builder.environment().put(name, value);
        return this;
    }

    /** Removes the variables whose names have this prefix, whether inherited or set earlier. */
    public Launcher withoutEnvironment(String prefix) {
        builder.environment().keySet().removeIf(name -> name.startsWith(prefix));
        return this;
    }

    /** Sets the working directory. */
    public Launcher directory(Path directory) {
        builder.directory(directory.toFile());
        return this;
    }

    /** Writes the output to this file, which each start truncates. */
    public Launcher outputTo(Path file) {
        output = file;
        append = false;
        return this;
    }

    /** Appends the output to this file. */
    public Launcher appendOutputTo(Path file) {
        output = file;
        append = true;
        return this;
    }

    /** Keeps standard error out of the output, in a temporary file. */
    public Launcher separateErrors() {
        builder.redirectErrorStream(false);
        return this;
    }

    /** Keeps standard error out of the output, in this file, which each start truncates. */
    public Launcher errorsTo(Path file) {
        errors = file;
        return separateErrors();
    }

    /**
     * Starts the process. Its standard input stays open until {@link ChildProcess#closeInput}.
     *
     * @throws UncheckedIOException if the program is missing or cannot be started
     */
    public ChildProcess start() {
        List<Path> temporary = new ArrayList<>();
        try {
            Path outputFile = orTemporary(output, temporary);
            builder.redirectOutput(append ? Redirect.appendTo(outputFile.toFile()) : Redirect.to(outputFile.toFile()));
            Path errorFile = null;
            if (!builder.redirectErrorStream()) {
                errorFile = orTemporary(errors, temporary);
                builder.redirectError(errorFile.toFile());
            }
            return new ChildProcess(builder.start(), toString(), outputFile, errorFile, temporary);
        } catch (IOException e) {
            ChildProcess.delete(temporary);
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the process to completion, limited only by the test's timeout. */
    public ChildProcess.Result run() {
        return run(ChildProcess.UNTIL_INTERRUPTED);
    }

    /** Runs the process to completion. If it exceeds the timeout, kills it and fails with its output. */
    public ChildProcess.Result run(Duration timeout) {
        try (ChildProcess process = start()) {
            return process.awaitResult(timeout);
        }
    }

    private static Path orTemporary(Path file, List<Path> temporary) throws IOException {
        if (file != null) {
            return file;
        }
        Path created = Files.createTempFile("child-process", ".log");
        temporary.add(created);
        return created;
    }

    /** Returns the command line, with the test's class path abbreviated. */
    @Override
    public String toString() {
        return String.join(" ", builder.command()).replace(CLASS_PATH, "<test class path>");
    }
}
