package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Tests the one-line message and the exit code of the packaged jar when it cannot start. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StartupFailureIT {
    private static final String ANYWHERE = "127.0.0.1:0";

    @AutoClose
    private static ChildProcess waitingByHand;

    @AutoClose
    private static ChildProcess waitingUnderSystemd;

    @TempDir
    Path directory;

    /** @param error all of standard error */
    private record Ended(int code, String error) {}

    /** These peers wait a minute for their host name, so they start before the other tests and are checked last. */
    @BeforeAll
    static void startPeersAtAnUnknownHost(@TempDir Path shared) throws IOException {
        Path hosts = Files.writeString(shared.resolve("hosts"), "127.0.0.1 localhost\n");
        Launcher server = jvm().arguments("-Djdk.net.hosts.file=" + hosts)
                .jar(
                        ServerProcess.JAR,
                        "--data",
                        shared.resolve("data"),
                        "--client",
                        "nobody.invalid:7400",
                        "--insecure",
                        "all");
        waitingByHand = server.start();
        waitingUnderSystemd = server.environment(
                        "NOTIFY_SOCKET", shared.resolve("notify").toString())
                .start();
    }

    @Test
    void invalidConfigurationExitsWithCodeTwo() throws Exception {
        Ended ended = run("--id", "300");

        assertThat(ended)
                .isEqualTo(new Ended(2, "fluxkeeper: id: \"300\" is not allowed; use a whole number from 1 to 255\n"));
    }

    @Test
    void portInUseExitsWithCodeOne() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();

            Ended ended = run("--data", data(), "--client", address);

            assertThat(ended)
                    .isEqualTo(new Ended(
                            1, "fluxkeeper: cannot listen for clients at " + address + ": Address already in use\n"));
        }
    }

    @Test
    void peerOrWebSocketPortInUseExitsWithCodeOne() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();

            assertThat(run("--data", data(), "--id", "1", "--ensemble", "1=127.0.0.1:" + port + ":0,2=127.0.0.1:1:2"))
                    .isEqualTo(new Ended(
                            1,
                            "fluxkeeper: cannot listen for peers at 127.0.0.1:" + port + ": Address already in use\n"));
            assertThat(run("--data", data(), "--client", ANYWHERE, "--websocket-port", Integer.toString(port)))
                    .isEqualTo(new Ended(
                            1,
                            "fluxkeeper: cannot listen for WebSocket clients at 127.0.0.1:" + port
                                    + ": Address already in use\n"));
        }
    }

    /** The unit restarts a peer after exit code 75, but not after 1. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aHostThatStaysUnknownEndsTheWait() {
        assertThat(waitingUnderSystemd.awaitExit()).isEqualTo(75);
        assertThat(waitingByHand.awaitExit()).isOne();
        assertThat(waitingByHand.output())
                .endsWith(
                        "fluxkeeper: cannot listen for clients at nobody.invalid:7400: the host name cannot be resolved\n");
    }

    @Test
    void unusableDataDirectoryExitsWithCodeOne() throws Exception {
        Path file = Files.createFile(directory.resolve("file"));

        assertThat(run("--data", file.toString(), "--client", ANYWHERE))
                .isEqualTo(new Ended(
                        1,
                        "fluxkeeper: the data directory " + file + " cannot be used: it is not a directory (" + file
                                + ")\n"));
        Path below = file.resolve("data");
        assertThat(run("--data", below.toString(), "--client", ANYWHERE))
                .isEqualTo(new Ended(
                        1,
                        "fluxkeeper: the data directory " + below + " cannot be used: Not a directory (" + below
                                + ")\n"));
    }

    @Test
    void lockedForeignOrNewerFormatDataDirectoryExitsWithCodeOne() throws Exception {
        try (ChildProcess first =
                server("--data", data(), "--client", ANYWHERE).separateErrors().start()) {
            Awaitility.await("it listens").until(() -> first.output().contains("clients at"));
            assertThat(run("--data", data(), "--client", ANYWHERE))
                    .isEqualTo(new Ended(
                            1,
                            "fluxkeeper: The data directory " + data() + " is in use by another process: stop that"
                                    + " process, or use a different data directory.\n"));

            first.terminate();
            assertThat(first.awaitExit(SOON)).isZero();
        }

        assertThat(run("--id", "2", "--data", data(), "--client", ANYWHERE))
                .isEqualTo(new Ended(
                        1,
                        "fluxkeeper: The data directory " + data() + " belongs to peer 1, and this is peer 2:"
                                + " correct the peer id or the data directory.\n"));

        assertThat(run("--data", data(), "--client", ANYWHERE, "--consensus", "multi-paxos"))
                .isEqualTo(new Ended(
                        1,
                        "fluxkeeper: The data directory " + data()
                                + " was written with zab, but this peer is configured for"
                                + " multi-paxos: start it with --consensus=zab, or give it a new data directory.\n"));

        raiseFormat(directory.resolve("data").resolve("journal.state"));
        assertThat(run("--data", data(), "--client", ANYWHERE))
                .isEqualTo(new Ended(
                        1,
                        "fluxkeeper: journal.state in " + data() + " has format 3; this version reads up to 2: start"
                                + " a newer version.\n"));
    }

    /** Only the other peers can detect the mismatch, so the peer starts, connects to them, and then exits. */
    @Test
    void dataDirectoryOfAnotherEnsembleExitsWithCodeOneAndHarmsNoPeer() throws Exception {
        Path stray = directory.resolve("stray");
        try (ChildProcess alone = server("--id", "3", "--data", stray.toString(), "--client", ANYWHERE)
                .arguments("--consensus", ProcessEnsemble.CONSENSUS)
                .start()) {
            Awaitility.await("it has founded an ensemble")
                    .until(() -> alone.output().contains("LEADING"));
            alone.terminate();
            alone.awaitExit(SOON);
        }

        try (ProcessEnsemble ensemble = new ProcessEnsemble(directory)) {
            ensemble.awaitServing();
            ServerProcess third = ensemble.peer(3);
            third.kill();
            Files.move(third.data(), directory.resolve("put-aside"));
            Files.move(stray, third.data());
            third.start();

            assertThat(third.exitCode()).isEqualTo(1);
            assertThat(third.outputSinceStart().lines().filter(line -> line.startsWith("fluxkeeper: ")))
                    .singleElement(InstanceOfAssertFactories.STRING)
                    .matches("fluxkeeper: The data directory " + third.data() + " belongs to the ensemble [0-9a-f]+,"
                            + " but the peers \\[1, 2] belong to the ensemble [0-9a-f]+: correct --ensemble or the data"
                            + " directory\\.");
            ensemble.awaitServing(ensemble.peer(1));
            ensemble.awaitServing(ensemble.peer(2));
        }
    }

    /** Rewrites both slots of the sync marker with a newer format version, held in the upper half of the second int. */
    private static void raiseFormat(Path sidecar) throws IOException {
        int slotStride = 4096;
        int slotBytes = 80;
        byte[] bytes = Files.readAllBytes(sidecar);
        for (int at = 0; at + slotBytes <= bytes.length; at += slotStride) {
            ByteBuffer slot = ByteBuffer.wrap(bytes, at, slotBytes).slice();
            if (slot.getInt(0) != 0) {
                slot.putInt(4, 3 << 16 | slot.getInt(4) & 0xffff);
                CRC32C crc = new CRC32C();
                crc.update(bytes, at, slotBytes - 4);
                slot.putInt(slotBytes - 4, (int) crc.getValue());
            }
        }
        Files.write(sidecar, bytes);
    }

    private String data() {
        return directory.resolve("data").toString();
    }

    private static Ended run(String... flags) {
        ChildProcess.Result result = server(flags).separateErrors().run(SOON);
        return new Ended(result.code(), result.errors());
    }

    private static Launcher server(String... flags) {
        return jvm().jar(ServerProcess.JAR, List.of(flags));
    }

    private static Launcher jvm() {
        return Launcher.java("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", ArchivedClasses.options());
    }
}
