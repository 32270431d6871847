package io.fluxkeeper.server;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.server.runtime.PeerAssembly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs a temporary ensemble and one client command, so that {@code bin/archive-classes} can record the classes that they
 * load. The peers start through {@link Main}, as real ones do.
 */
final class TrainingRun {
    /** The fewest that load the code of both a leader and a follower. */
    private static final int PEERS = 2;

    /** Generous, because the run has the lowest priority. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private TrainingRun() {}

    /** @param args a directory for the peers' data, followed by the client's command line */
    public static void main(String[] args) {
        int code = Main.FAILED;
        try {
            ProcessBuilder client = new ProcessBuilder(List.of(args).subList(1, args.length)).inheritIO();
            client.environment().put("FLUXKEEPER_CONNECT", startEnsemble(Path.of(args[0])));
            Process process = client.start();
            if (process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                code = process.exitValue();
            }
            process.destroyForcibly();
        } catch (IOException | InterruptedException failed) {
            new TerminalOutput(System.err).println("fluxkeeper: " + failed);
        } finally {
            System.exit(code);
        }
    }

    /** Returns the client address of a peer. */
    private static String startEnsemble(Path directory) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.allocate(2 * PEERS);
        String members = IntStream.range(0, PEERS)
                .mapToObj(i -> (i + 1) + "=127.0.0.1:" + ports.get(PEERS + i) + ":" + ports.get(i))
                .collect(Collectors.joining(","));
        Main.configureProcess();
        for (int id = 1; id <= PEERS; id++) {
            // A peer without an admin port uses another meter registry.
            String admin = id == 1 ? "127.0.0.1:0" : "off";
            Path config = Files.writeString(directory.resolve(id + ".yaml"), "admin: " + admin);
            startPeer(
                    "--id=" + id,
                    "--ensemble=" + members,
                    "--config=" + config,
                    "--data=" + directory.resolve("peer-" + id),
                    "--zookeeper-port=0");
        }
        return "127.0.0.1:" + ports.get(0);
    }

    /** Waits until the peer has warmed up. A peer that stops ends the process. */
    private static void startPeer(String... flags) throws IOException, InterruptedException {
        CountDownLatch warm = new CountDownLatch(1);
        Main main = new Main(System.out, System.err, PeerAssembly::new, (server, timeout, code) -> {}, config -> {
            PeerAssembly.warmUp(config);
            warm.countDown();
        });
        new Thread(() -> System.exit(main.run(flags)), "fluxkeeper-training").start();
        if (!warm.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException("a peer did not start within " + TIMEOUT.toSeconds() + " s");
        }
    }
}
