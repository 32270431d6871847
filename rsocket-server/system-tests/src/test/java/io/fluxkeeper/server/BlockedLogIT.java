package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.process.Launcher;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A server process whose standard error is a pipe that nothing reads. */
class BlockedLogIT {
    @TempDir
    private Path directory;

    private Process process;

    @AfterEach
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    @Test
    void aPeerElectsServesAndStopsWhileItsLogIsBlocked() throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, "zab")) {
            machines.start(1, 1, 2);
            start("--id=2", "--ensemble=" + machines.flag(1, 2), "--data=" + machines.data(2), "--admin=127.0.0.1:0");
            String admin = awaitOutput("administration at ").replaceAll("(?s).*administration at ([^,]+),.*", "$1");
            machines.awaitServing(1);
            flood("first");

            machines.start(1, 1, 2); // the quorum needs the other peer, which logs its new role
            machines.create(1, "/written");

            try (var metrics =
                    URI.create("http://" + admin + "/metrics").toURL().openStream()) {
                assertThat(new String(metrics.readAllBytes(), UTF_8))
                        .containsPattern("fluxkeeper_log_dropped_total\\S* [1-9]");
            }
            assertThat(process.errorReader(UTF_8)
                            .lines()
                            .filter(line -> line.contains("dropped"))
                            .findFirst()
                            .orElseThrow())
                    .matches("\\S+ WARN  [1-9]\\d* log lines were dropped because standard error .*");

            flood("second");
            process.toHandle().destroy(); // unlike Process.destroy, this leaves the pipe open
            assertExitCode(Main.OK);
        }
    }

    @Test
    void anExhaustedHeapEndsTheProcessWhileItsLogIsBlocked() throws Exception {
        start("--client=127.0.0.1:0", "--data=" + directory.resolve("data"));
        awaitOutput("clients at ");
        flood("first");

        send(NoisyServer.EXHAUST);

        assertExitCode(Main.FAILED);
    }

    private void start(String... flags) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Launcher.jdkTool("java").toString(),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-Dfluxkeeper.skipWarmup=true",
                "-cp",
                Launcher.CLASS_PATH,
                NoisyServer.class.getName()));
        command.addAll(List.of(flags));
        process = new ProcessBuilder(command)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }

    private void flood(String name) throws IOException {
        send(name);
        awaitOutput(name + " done");
    }

    private void send(String command) throws IOException {
        process.getOutputStream().write((command + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    private String awaitOutput(String text) {
        return await().atMost(SOON)
                .until(() -> Files.readString(directory.resolve("output")), output -> output.contains(text));
    }

    private void assertExitCode(int code) throws InterruptedException {
        assertThat(process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS))
                .as("the process has exited")
                .isTrue();
        assertThat(process.exitValue()).isEqualTo(code);
    }

    /** The server, with a thread that overfills the log in every way for each line of standard input. */
    static final class NoisyServer {
        static final String EXHAUST = "exhaust";

        private NoisyServer() {}

        public static void main(String[] args) {
            Thread noise = new Thread(() -> new BufferedReader(new InputStreamReader(System.in, UTF_8))
                    .lines()
                    .forEach(NoisyServer::run));
            noise.setDaemon(true);
            noise.start();
            Main.main(args);
        }

        private static void run(String command) {
            if (command.equals(EXHAUST)) {
                throw new OutOfMemoryError("on purpose");
            }
            String line = "x".repeat(10_000);
            for (int i = 0; i < 150; i++) {
                LoggerFactory.getLogger(NoisyServer.class).warn(line);
                Logger.getGlobal().warning(line);
                System.err.println(line);
            }
            System.out.println(command + " done");
        }
    }
}
