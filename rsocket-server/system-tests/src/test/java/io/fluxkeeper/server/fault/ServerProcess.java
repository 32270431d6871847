package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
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
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** One peer, run as an operator would: the packaged jar in a separate process, with its output in a file. */
final class ServerProcess {
    /** Runs out if the peer is paused. It then counts as not responding. */
    private static final Duration BRIEF_POLL = Duration.ofSeconds(5);

    static final Path JAR = Path.of("target", "fluxkeeper-server.jar").toAbsolutePath();
    /**
     * Processes live only for seconds here, so the C2 compiler does not pay off. Use 4 for runs that report timings.
     */
    private static final String TIERS = "-XX:TieredStopAtLevel=" + Integer.getInteger("fault.tiers", 1);

    /** The arguments that follow {@code java} and its options. */
    static final List<String> PROGRAM = List.of("-jar", JAR.toString());

    static final Path JAVA = Launcher.jdkTool("java");

    /** Prints the options that the launcher in {@code $0} adds to the user's options {@code $1}. */
    private static final String SHIPPED_OPTIONS = """
            home=$0; source "$home/bin/jvm.bash"
            read_user_options "$1"; add_server_options; printf '%s\\n' "${options[@]}"
            """;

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
    private ChildProcess process;
    private long outputBefore;
    private boolean usesShippedOptions;

    /** @param more additional flags */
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

    /** @param flags all flags, starting with {@code --id} and including the directory and the address */
    static ServerProcess of(int id, String clientAddress, Path data, Path output, List<String> flags) {
        ServerProcess process = new ServerProcess(id, clientAddress, data, output);
        process.command.addAll(flags);
        return process;
    }

    /** Adds flags from the next start. */
    void with(String... flags) {
        command.addAll(List.of(flags));
    }

    /** Uses a wrapper command from the next start. The wrapper must exec its arguments. */
    void launchBy(List<String> prefix) {
        launcher = prefix;
    }

    /** Sets the heap size, in {@code -Xmx} format, from the next start. */
    void heap(String size) {
        command.replaceAll(argument -> argument.startsWith(HEAP) ? HEAP + size : argument);
    }

    /** Uses the launchers' JVM options from the next start. {@link #heap} still applies. */
    void withShippedOptions() {
        usesShippedOptions = true;
    }

    /** Enables the optimizing compiler from the next start, which pays off in a process that runs for minutes. */
    void withAllCompilers() {
        command.add(command.indexOf(TIERS) + 1, "-XX:TieredStopAtLevel=4");
    }

    /** Replaces {@link #PROGRAM} from the next start. */
    void runs(List<String> program) {
        List<String> current = command.subList(command.indexOf(TIERS) + 1, command.indexOf(ID));
        current.clear();
        current.addAll(program);
    }

    /** Uses these JVM options instead of {@link ArchivedClasses#options} from the next start. */
    void classesBy(List<String> options) {
        classes = options;
    }

    /** Returns the peer's command-line flags. */
    List<String> flags() {
        return List.copyOf(command.subList(command.indexOf(ID), command.size()));
    }

    void start() {
        try {
            outputBefore = Files.exists(output) ? Files.size(output) : 0;
            List<String> whole = new ArrayList<>(launcher);
            whole.addAll(command);
            whole.addAll(launcher.size() + 1, classOptions());
            if (TIERS.endsWith("=1") && !usesShippedOptions && classes == null) {
                whole.add(launcher.size() + 1, "-Dfluxkeeper.skipWarmup=true"); // only timed runs gain from it
                whole.add(launcher.size() + 1, "-XX:+UseSerialGC"); // as the launcher chooses for such a heap
            }
            if (usesShippedOptions) {
                whole.addAll(launcher.size() + 1, shippedOptions());
            }
            process = Launcher.command(whole).appendOutputTo(output).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> shippedOptions() {
        String given = String.join(" ", command.subList(1, command.indexOf(ID)));
        return Launcher.command(
                        "bash",
                        "-euc",
                        SHIPPED_OPTIONS,
                        Path.of("src", "package").toAbsolutePath(),
                        given)
                .run()
                .output()
                .lines()
                .toList();
    }

    /** Timed runs compare different programs, so they use no class archive. */
    private List<String> classOptions() {
        if (classes != null) {
            return classes;
        }
        return TIERS.endsWith("=1") && command.containsAll(PROGRAM) ? ArchivedClasses.options() : List.of();
    }

    /** Sends SIGKILL and waits for the process to exit. */
    void kill() {
        process.kill();
    }

    /** Sends SIGSTOP. The peer freezes with its connections open, until {@link #goOn} or until it is killed. */
    void pause() {
        process.signal("STOP");
        Awaitility.await("peer " + id + " stands still")
                .atMost(SOON)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> procState() == 'T');
    }

    /** Sends SIGCONT to resume the peer. */
    void goOn() {
        process.signal("CONT");
    }

    /** Returns the state letter that follows the name in /proc/PID/stat. macOS has no /proc. */
    private char procState() throws IOException {
        if (Files.notExists(Path.of("/proc/self"))) {
            return Launcher.command("ps", "-o", "state=", "-p", process.pid())
                    .run()
                    .output()
                    .strip()
                    .charAt(0);
        }
        String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
        return stat.charAt(stat.lastIndexOf(')') + 2);
    }

    /** Sends SIGTERM without waiting. */
    void askToStop() {
        process.terminate();
    }

    /**
     * Sends SIGTERM and waits for the process to exit.
     *
     * @return the exit code
     */
    int terminate() {
        process.terminate();
        return exitCode();
    }

    /** Waits for the process to exit on its own. */
    int exitCode() {
        return process.awaitExit(SOON);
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

    /** Returns the peer's output since its last start. */
    String outputSinceStart() {
        try {
            byte[] all = Files.readAllBytes(output);
            int from = (int) outputBefore;
            return new String(all, from, all.length - from, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the peer's status, or empty if it does not respond. */
    Optional<ServerReply.Status> status() {
        try {
            FluxkeeperClient client = connect();
            try {
                return client.admin().status().blockOptional(BRIEF_POLL);
            } finally {
                client.close().block(BRIEF_POLL);
            }
        } catch (RuntimeException notThere) {
            return Optional.empty(); // no response
        }
    }

    /** Sets the options for future clients that connect to this peer only. */
    void connectsBy(UnaryOperator<FluxkeeperClientBuilder> options) {
        ofClients = options;
    }

    /** Connects a sessionless client to this peer only. */
    FluxkeeperClient connect() {
        return ofClients
                .apply(FluxkeeperClient.builder())
                .addresses(clientAddress)
                .withoutSession()
                .requestTimeout(Duration.ofSeconds(3))
                .connect()
                .block(SOON);
    }
}
