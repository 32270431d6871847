package io.fluxkeeper.samples.processes;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the Java program that a child process runs.
 *
 * @param classPath the class path, in the format of {@code java -cp}
 * @param args the arguments of the main class
 * @param environment environment variables to add to those of this process
 */
public record JavaProgram(
        String classPath,
        List<String> jvmOptions,
        String mainClass,
        List<String> args,
        Map<String, String> environment) {
    public JavaProgram {
        jvmOptions = List.copyOf(jvmOptions);
        args = List.copyOf(args);
        environment = Map.copyOf(environment);
    }

    public JavaProgram(String classPath, List<String> jvmOptions, String mainClass, List<String> args) {
        this(classPath, jvmOptions, mainClass, args, Map.of());
    }

    /** A program that uses this process's class path. */
    public static JavaProgram ofOwnClassPath(List<String> jvmOptions, String mainClass, List<String> args) {
        return new JavaProgram(System.getProperty("java.class.path"), jvmOptions, mainClass, args);
    }

    public JavaProgram withEnvironment(Map<String, String> variables) {
        return new JavaProgram(classPath, jvmOptions, mainClass, args, variables);
    }

    JavaProgram withTemporaryFilesIn(Path directory) {
        List<String> options = new ArrayList<>(jvmOptions);
        options.add("-Djava.io.tmpdir=" + directory);
        return new JavaProgram(classPath, options, mainClass, args, environment);
    }

    /**
     * Builds a class path from the jars in a directory, sorted by name.
     *
     * @throws IOException if there are no jars
     */
    public static String jarsOf(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException("there is no directory " + directory);
        }
        try (Stream<Path> files = Files.list(directory)) {
            String jars = files.map(Path::toString)
                    .filter(file -> file.endsWith(".jar"))
                    .sorted()
                    .collect(Collectors.joining(File.pathSeparator));
            if (jars.isEmpty()) {
                throw new IOException("there is no jar in " + directory);
            }
            return jars;
        }
    }

    /** Starts the program with standard error merged into standard output. The caller must read that stream. */
    public Process start() throws IOException {
        return builder().redirectErrorStream(true).start();
    }

    /** The program's command line and environment. */
    public ProcessBuilder builder() {
        ProcessBuilder builder = new ProcessBuilder(commandLine());
        builder.environment().putAll(environment);
        return builder;
    }

    private List<String> commandLine() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath, mainClass));
        command.addAll(args);
        return command;
    }
}
