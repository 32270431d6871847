package io.fluxkeeper.server;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.server.process.ProcessLogging;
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
 * Runs a temporary ensemble and one client command, so that {@code bin/archive-classes} can record the classes that
 * they load. The peers start through {@link Main}, as real ones do.
 */
final class TrainingRun {
    /** Two peers are enough to load the classes of both a leader and a follower. */
    private static final int PEERS = 2;

    /**
     * The timeout for each peer's startup and for the client command. It is long because the training run has the
     * lowest CPU priority.
     */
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

    /** Starts the peers, and returns the client address of the first one. */
    private static String startEnsemble(Path directory) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.allocate(2 * PEERS);
        String members = IntStream.range(0, PEERS)
                .mapToObj(i -> (i + 1) + "=127.0.0.1:" + ports.get(PEERS + i) + ":" + ports.get(i))
                .collect(Collectors.joining(","));
        ProcessLogging.queueOutput();
        Main.configureProcess();
        for (int id = 1; id <= PEERS; id++) {
            // Give only one peer an admin port. Peers with and without that port use different meter registries, and
            // the classes of both must be loaded.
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

    /** Starts a peer and waits until it has warmed up. If the peer stops, the whole process exits. */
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
