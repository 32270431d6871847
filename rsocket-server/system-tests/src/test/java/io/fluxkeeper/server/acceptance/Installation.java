package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** The unpacked archive, and the processes that a test starts from it. */
abstract class Installation {
    /** To show that a key has shortened a duration, a test repeats the timed action so often that the default would exceed this. */
    static final Duration PROMISED_BY_KEY = Duration.ofSeconds(40);

    /** How long a test watches for something that must not happen. */
    static final Duration QUIET = Duration.ofMillis(1_500);

    /** Shared by all test classes. A test that changes the installation must unpack its own. */
    static Path home;

    @TempDir
    Path directory;

    private final List<LaunchedPeer> peers = new ArrayList<>();
    private final List<ChildProcess> processes = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();

    /** The exit code of a program, and what it printed to both streams. */
    record Result(int code, String output) {}

    @BeforeAll
    static void install() throws IOException {
        home = ReleaseArchive.shared();
    }

    @AfterEach
    void stopProcessesAndVerifyKeysWereSet(TestInfo test) {
        for (LaunchedPeer peer : peers) {
            peer.kill();
        }
        processes.forEach(ChildProcess::close);
        TestPorts.giveBack(ports);
        ChecksKeys checked = test.getTestMethod().orElseThrow().getAnnotation(ChecksKeys.class);
        if (checked != null) {
            assertThat(peers.stream().flatMap(peer -> peer.keys().stream()))
                    .as("keys that the test has set")
                    .contains(checked.value());
        }
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .atMost(SOON)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread();
    }

    /** Creates a peer with its own directory, client port and admin port, without starting it. */
    LaunchedPeer peer() throws IOException {
        Path folder = Files.createDirectory(directory.resolve("peer-" + (peers.size() + 1)));
        LaunchedPeer peer = new LaunchedPeer(launcher(), folder, port(), port());
        peers.add(peer);
        return peer;
    }

    /** Starts three peers as one ensemble, and waits until they serve. */
    List<LaunchedPeer> startThree(Consumer<LaunchedPeer> configure) throws IOException {
        List<LaunchedPeer> three = List.of(peer(), peer(), peer());
        String members = IntStream.range(0, 3)
                .mapToObj(i -> (i + 1) + "=127.0.0.1:" + port() + ":" + three.get(i).clientPort)
                .collect(Collectors.joining(","));
        for (LaunchedPeer peer : three) {
            configure.accept(peer.set("id", three.indexOf(peer) + 1).set("ensemble", members));
            peer.launch();
        }
        three.forEach(LaunchedPeer::awaitServing);
        return three;
    }

    /** Sends text to a local port, and returns everything up to the end of the connection. */
    static String exchange(String request, int port) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    int port() {
        ports.addAll(TestPorts.take(1));
        return ports.get(ports.size() - 1);
    }

    /** Runs the launcher and waits for it to exit. */
    Result fluxkeeper(Object... arguments) throws Exception {
        return run(Stream.concat(Stream.of(launcher()), Stream.of(arguments)).toArray());
    }

    Result run(Object... command) throws Exception {
        Path output = Files.createTempFile(directory, "output", ".txt");
        ChildProcess process = start(output, command);
        int code = process.awaitExit(SOON);
        return new Result(code, process.output());
    }

    /** Starts a program that is stopped at the end of the test if it is still running. */
    ChildProcess start(Path output, Object... command) {
        ChildProcess process = Launcher.command(command)
                .withoutEnvironment("FLUXKEEPER_")
                .environment("FLUXKEEPER_CACHE", "off")
                .outputTo(output)
                .start();
        processes.add(process);
        return process;
    }

    private static Path launcher() {
        return home.resolve("bin/fluxkeeper");
    }
}
