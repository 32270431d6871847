package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.process.Launcher.CLASS_PATH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Processes that use Curator's recipes and processes that use ours contend for the same paths. Each round kills one of
 * them, and every third round also kills the ensemble's leader.
 */
class ChangeoverRounds {
    private static final int ROUNDS = Integer.getInteger("changeover.rounds", 4);

    /** Acquisitions required of each process on each path between two kills. */
    private static final int TURNS = 10;

    @TempDir
    Path directory;

    private final List<Instance> instances = new ArrayList<>();

    @Test
    void neverTwoLeadersOrLockHolders() throws Exception {
        List<Integer> ports = TestPorts.take(3);
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(directory)
                .started(peer -> peer.with("--zookeeper-port", String.valueOf(ports.get(peer.id - 1))))) {
            ensemble.awaitServing();
            startAll(
                    String.join(",", ensemble.addresses()),
                    ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
            for (int round = 0; round < ROUNDS; round++) {
                awaitTurns();
                if (round % 3 == 0) {
                    ServerProcess leader = ensemble.awaitLeader();
                    leader.kill();
                    awaitTurns();
                    leader.start();
                    ensemble.awaitServing(leader);
                }
                instances.get(round % instances.size()).killAndRestart();
            }
            awaitTurns();
            for (Instance instance : instances) {
                System.out.printf(
                        "changeover: rounds=%d %s turns=%d%n", ROUNDS, instance.log.getFileName(), instance.turns("/"));
            }
        } finally {
            instances.forEach(instance -> instance.process.close());
            TestPorts.giveBack(ports);
        }
    }

    private void startAll(String addresses, String zooKeeperAddresses) {
        for (int i = 0; i < 2; i++) {
            instances.add(new Instance(ChangeoverWorker.CURATOR, zooKeeperAddresses));
            instances.add(new Instance("ours", addresses));
        }
    }

    /** Checks that no process starves and that mutual exclusion held. */
    private void awaitTurns() throws IOException {
        Map<String, Callable<Boolean>> goals = new LinkedHashMap<>();
        for (Instance instance : instances) {
            for (String path : ChangeoverWorker.PATHS) {
                long wanted = instance.turns(path) + TURNS;
                goals.put(instance.log.getFileName() + " has turns at " + path, () -> instance.turns(path) >= wanted);
            }
        }
        goals.forEach((goal, reached) -> await(goal).until(reached));
    }

    /** A worker process and its replacements. */
    private final class Instance {
        private final Path log;
        private final Launcher command;
        private ChildProcess process;

        Instance(String library, String addresses) {
            log = directory.resolve(library + "-" + instances.size());
            command = Launcher.java("-Xmx128m", "-XX:TieredStopAtLevel=1", "-cp", CLASS_PATH)
                    .arguments(ChangeoverWorker.class.getName(), library, addresses, directory)
                    .appendOutputTo(log);
            process = command.start();
        }

        void killAndRestart() {
            process.kill();
            process = command.start();
        }

        /** Counts acquisitions on paths with this prefix. Fails if the worker ever saw a second holder. */
        long turns(String path) throws IOException {
            List<String> lines = Files.readAllLines(log);
            assertThat(lines)
                    .as("%s", log.getFileName())
                    .filteredOn(line -> line.contains(ChangeoverWorker.OVERLAP))
                    .isEmpty();
            return lines.stream()
                    .filter(line -> line.startsWith(ChangeoverWorker.HELD + path))
                    .count();
        }
    }
}
