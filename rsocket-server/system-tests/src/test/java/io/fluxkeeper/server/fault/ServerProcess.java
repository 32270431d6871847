package io.fluxkeeper.server.fault;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.core.protocol.ServerReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** One peer as an operator runs it: the packaged jar in a process of its own, its output in a file. */
final class ServerProcess {
    static final Path JAR = Path.of("target", "fluxkeeper-server.jar").toAbsolutePath();
    /** A process lives for seconds here, in which the second compiler only takes; 4 for runs that print times. */
    private static final String TIERS = "-XX:TieredStopAtLevel=" + Integer.getInteger("fault.tiers", 1);

    /** What comes behind {@code java} and its options. */
    static final List<String> PROGRAM = List.of("-jar", JAR.toString());

    static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    private static final Path SHIPPED_OPTIONS =
            Path.of("src", "package", "bin", "server.options").toAbsolutePath();

    private static final String ID = "--id";
    private static final String HEAP = "-Xmx";

    final int id;
    final String clientAddress;
    private final Path data;
    private final Path output;
    private final List<String> command;
    private List<String> launcher = List.of();
    private UnaryOperator<FluxkeeperClientBuilder> ofClients = UnaryOperator.identity();
    private @Nullable List<String> classes;
    private Process process;
    private long outputBefore;

    /** @param more flags */
    ServerProcess(int id, String ensemble, String clientAddress, Path directory, List<String> more) {
        this(id, clientAddress, directory.resolve("data-" + id), directory.resolve("peer-" + id + ".log"));
        command.addAll(List.of(ID, Integer.toString(id), "--ensemble", ensemble, "--data", data.toString()));
        command.addAll(more);
    }

    private ServerProcess(int id, String clientAddress, Path data, Path output) {
        this.id = id;
        this.clientAddress = clientAddress;
        this.data = data;
        this.output = output;
        command = new ArrayList<>(List.of(JAVA.toString(), HEAP + "256m", TIERS));
        command.addAll(PROGRAM);
    }

    /** @param flags all of them, the first {@code --id}; they name the directory and the address */
    static ServerProcess of(int id, String clientAddress, Path data, Path output, List<String> flags) {
        ServerProcess process = new ServerProcess(id, clientAddress, data, output);
        process.command.addAll(flags);
        return process;
    }

    /** From its next start on, with more flags. */
    void with(String... flags) {
        command.addAll(List.of(flags));
    }

    /** From its next start on, by this command, which must become the one it is given. */
    void launchBy(List<String> prefix) {
        launcher = prefix;
    }

    /** From its next start on, as {@code -Xmx} takes it. */
    void heap(String size) {
        command.replaceAll(argument -> argument.startsWith(HEAP) ? HEAP + size : argument);
    }

    /** From its next start on, with the JVM's options that the launchers give. Its {@link #heap} still counts. */
    void withShippedOptions() {
        command.add(1, "@" + SHIPPED_OPTIONS);
    }

    /** From its next start on with the optimizing compiler, which pays off in a process that works for minutes. */
    void withAllCompilers() {
        command.add(command.indexOf(TIERS) + 1, "-XX:TieredStopAtLevel=4");
    }

    /** From its next start on another program, in the place of {@link #PROGRAM}. */
    void runs(List<String> program) {
        List<String> current = command.subList(command.indexOf(TIERS) + 1, command.indexOf(ID));
        current.clear();
        current.addAll(program);
    }

    /** From its next start on, with these options of the JVM in the place of {@link ArchivedClasses#options}. */
    void classesBy(List<String> options) {
        classes = options;
    }

    /** What it is started with. */
    List<String> flags() {
        return List.copyOf(command.subList(command.indexOf(ID), command.size()));
    }

    void start() {
        try {
            outputBefore = Files.exists(output) ? Files.size(output) : 0;
            List<String> whole = new ArrayList<>(launcher);
            whole.addAll(command);
            whole.addAll(launcher.size() + 1, classOptions());
            process = new ProcessBuilder(whole)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs that print times compare programs, so there none starts from an archive. */
    private List<String> classOptions() throws IOException {
        if (classes != null) {
            return classes;
        }
        return TIERS.endsWith("=1") && command.containsAll(PROGRAM) ? ArchivedClasses.options() : List.of();
    }

    /** SIGKILL, and waits until the process is gone. */
    void kill() {
        process.destroyForcibly();
        awaitEnd();
    }

    /** SIGSTOP: it runs no more and answers nobody, and nobody is told. Until {@link #goOn}, or until it is killed. */
    void pause() {
        signal("STOP");
        Awaitility.await("peer " + id + " stands still")
                .atMost(Duration.ofSeconds(10))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> procState() == 'T');
    }

    /** SIGCONT: it goes on where it stood. */
    void goOn() {
        signal("CONT");
    }

    private void signal(String name) {
        int code = Command.run(List.of("kill", "-" + name, Long.toString(process.pid())));
        if (code != 0) {
            throw new AssertionError("kill -" + name + " of peer " + id + " failed: code " + code);
        }
    }

    /** The letter behind the name in /proc/PID/stat. */
    private char procState() throws IOException {
        String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
        return stat.charAt(stat.lastIndexOf(')') + 2);
    }

    /** SIGTERM, and does not wait. */
    void askToStop() {
        process.destroy();
    }

    /** SIGTERM, and waits for the end. @return the exit code */
    int terminate() {
        process.destroy();
        return exitCode();
    }

    /** Waits until it has ended by itself. */
    int exitCode() {
        awaitEnd();
        return process.exitValue();
    }

    boolean isAlive() {
        return process != null && process.isAlive();
    }

    long pid() {
        return process.pid();
    }

    Path data() {
        return data;
    }

    String output() {
        try {
            return Files.exists(output) ? Files.readString(output) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What it has said since it was last started. */
    String outputSinceStart() {
        try {
            byte[] all = Files.readAllBytes(output);
            int from = (int) outputBefore;
            return new String(all, from, all.length - from, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What the peer says of itself; empty when it does not answer. */
    Optional<ServerReply.Status> status() {
        try {
            FluxkeeperClient client = connect();
            try {
                return client.status().blockOptional(Duration.ofSeconds(5));
            } finally {
                client.close().block(Duration.ofSeconds(5));
            }
        } catch (RuntimeException notThere) {
            return Optional.empty(); // it does not answer
        }
    }

    /** How clients of this peer alone connect to it from now on. */
    void connectsBy(UnaryOperator<FluxkeeperClientBuilder> options) {
        ofClients = options;
    }

    /** A client of this peer alone, without a session. */
    FluxkeeperClient connect() {
        return ofClients
                .apply(FluxkeeperClient.builder())
                .addresses(clientAddress)
                .withoutSession()
                .requestTimeout(Duration.ofSeconds(3))
                .connect()
                .block(Duration.ofSeconds(10));
    }

    private void awaitEnd() {
        try {
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError("peer " + id + " did not end within 30 s:\n" + output());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
