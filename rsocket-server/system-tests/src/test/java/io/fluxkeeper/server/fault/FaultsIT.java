package io.fluxkeeper.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects one fault after another while clients read and write: SIGKILL, SIGSTOP and SIGCONT, and slow, cut or one-way
 * links. The simulation's checkers then verify the clients' responses. Use {@code -Dfault.steps=200} for a long run.
 * {@code -Dfault.seed=N} selects the faults, but does not make the run reproducible.
 */
@Tag("long")
class FaultsIT {
    static final int KINDS = 6;

    private static final int STEPS = Integer.getInteger("fault.steps", KINDS);
    private static final int CLIENTS = 4;

    private final long seed = FaultSeed.VALUE;
    private final Random random = new Random(seed);
    private final List<RecordedClient> clients = new ArrayList<>();

    @Test
    void clientHistoriesStayConsistentUnderProcessAndNetworkFaults(@TempDir Path directory)
            throws IOException, InterruptedException {
        try (ProcessEnsemble ensemble = ProcessEnsemble.behindProxies(directory)) {
            ensemble.awaitServing();
            injectFaultsAndStop(ensemble, STEPS);
        }
    }

    /** @param ensemble a new ensemble, because the check reads its whole log from the stopped peers' disks */
    void injectFaultsAndStop(ProcessEnsemble ensemble, int steps) throws IOException, InterruptedException {
        try {
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(new RecordedClient(i, random.nextLong(), ensemble.addresses()));
            }
            awaitProgress(10);
            for (int step = 0; step < steps; step++) {
                // Cycle through all kinds of fault, starting at a random one.
                fault(ensemble, Math.floorMod(seed + step, KINDS));
                awaitProgress(10);
            }
            for (RecordedClient client : clients) {
                client.stop();
                assertThat(client.failure()).isNull();
            }
        } finally {
            clients.forEach(RecordedClient::close);
        }
        ensemble.peers.forEach(peer -> assertThat(peer.terminate()).isZero());
        List<Path> data = ensemble.peers.stream().map(ServerProcess::data).toList();
        System.out.println("faults: steps=" + steps + " seed=" + seed + ": " + HistoryCheck.check(data, clients));
    }

    /** The fault lasts long enough to affect clients, but ends before they time out. */
    private void fault(ProcessEnsemble ensemble, int kind) throws InterruptedException {
        ServerProcess victim = random.nextBoolean() ? ensemble.awaitLeader() : ensemble.peer(1 + random.nextInt(3));
        switch (kind) {
            case 0 -> {
                victim.kill();
                awaitProgress(5);
                victim.start();
            }
            case 1 -> {
                victim.pause();
                last(500 + random.nextInt(2_500));
                victim.goOn();
            }
            case 2 -> {
                ensemble.linksOf(victim).forEach(FaultyProxy::cut);
                last(500 + random.nextInt(2_500));
            }
            case 3 -> {
                ensemble.linksOf(victim).forEach(link -> link.delay(20 + random.nextInt(200)));
                last(500 + random.nextInt(1_000));
            }
            case 4 -> {
                boolean heard = random.nextBoolean(); // the peer can send but not receive, or vice versa
                for (FaultyProxy link : ensemble.linksOf(victim)) {
                    link.hold(ensemble.dials(victim, link) != heard);
                }
                last(500 + random.nextInt(2_500));
            }
            default -> {
                FaultyProxy link = ensemble.linksOf(victim).get(random.nextInt(2));
                link.cut(); // both peers can still reach the third
                last(500 + random.nextInt(2_500));
            }
        }
        ensemble.heal();
        ensemble.awaitServing();
    }

    /** Sleeps for the duration of the fault, which is part of the scenario. */
    private static void last(int millis) throws InterruptedException {
        Thread.sleep(millis);
    }

    private void awaitProgress(int each) {
        long[] goals =
                clients.stream().mapToLong(client -> client.answered() + each).toArray();
        Awaitility.await("every client gets answers, seed " + seed)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    boolean all = true;
                    for (int i = 0; i < goals.length; i++) {
                        assertThat(clients.get(i).failure()).isNull();
                        all &= clients.get(i).answered() >= goals[i];
                    }
                    return all;
                });
    }
}
