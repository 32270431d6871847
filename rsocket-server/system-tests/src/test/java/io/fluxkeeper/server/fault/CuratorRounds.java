package io.fluxkeeper.server.fault;

import io.fluxkeeper.server.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Curator's recipes while leaders are killed. Locks must stay exclusive, one candidate must be elected, caches
 * must match the tree, and no session may be lost. {@code -Dcurator.rounds=20} kills more leaders.
 */
class CuratorRounds {
    private static final int ROUNDS = Integer.getInteger("curator.rounds", 1);
    private static final int USERS = 3;

    @Test
    void curatorRecipesSurviveLeaderFailures(@TempDir Path directory) throws Exception {
        List<Integer> ports = TestPorts.take(3);
        Path advertising = Files.writeString(directory.resolve("peer.yaml"), "zookeeper.advertised: auto");
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(directory)
                .started(peer -> peer.with(
                        "--config",
                        advertising.toString(),
                        "--zookeeper-port",
                        String.valueOf(ports.get(peer.id - 1))))) {
            ensemble.awaitServing();
            String addresses = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
            CuratorWorkload.Shared shared = new CuratorWorkload.Shared();
            List<CuratorWorkload> users = new ArrayList<>();
            try {
                for (int i = 1; i <= USERS; i++) {
                    users.add(new CuratorWorkload("user-" + i, addresses, shared));
                }
                killLeaders(ensemble, users, ports);
                for (CuratorWorkload user : users) {
                    user.stopWork();
                }
                Awaitility.await("all caches show what there is")
                        .untilAsserted(() -> CuratorWorkload.checkCaches(users));
            } finally {
                for (CuratorWorkload user : users) {
                    user.close();
                }
            }
        } finally {
            TestPorts.giveBack(ports);
        }
    }

    private static void killLeaders(ProcessEnsemble ensemble, List<CuratorWorkload> users, List<Integer> ports) {
        for (int round = 0; round < ROUNDS; round++) {
            awaitProgress(users);
            ServerProcess leader = ensemble.awaitLeader();
            leader.kill();
            awaitProgress(users);
            leader.start();
            ensemble.awaitServing(leader);
            Awaitility.await("one leads, and nobody lost anything")
                    .untilAsserted(() -> CuratorWorkload.checkTogether(users, ports));
        }
        awaitProgress(users);
    }

    /** Waits until every client makes progress in each of its recipes. */
    private static void awaitProgress(List<CuratorWorkload> users) {
        users.forEach(CuratorWorkload::beginToCount);
        Awaitility.await("all recipes get on")
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> users.forEach(CuratorWorkload::checkProgress));
    }
}
