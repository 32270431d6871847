package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures how long a follower's client waits for a write after the leader's process has been stopped. */
class SilentLeaderRounds {
    private static final int ROUNDS = Integer.getInteger("silent.rounds", 9);

    /** Longer than the time for which a new leader gets the longest timeout. */
    private static final Duration ROUND = Duration.ofSeconds(6);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void writesResumeBeforeTheLongestTimeout(String consensus) throws InterruptedException {
        List<Long> pauses = new ArrayList<>();
        try (ProcessEnsemble ensemble = ProcessEnsemble.of(consensus, directory)) {
            for (int round = 0; round < ROUNDS; round++) {
                // A leader that has just been resumed still claims to lead.
                await().until(() -> ensemble.peers.stream()
                                .filter(peer -> peer.status()
                                        .filter(status -> status.serving()
                                                && status.role().equals("FOLLOWING"))
                                        .isPresent())
                                .count()
                        == 2);
                pauses.add(pauseMillis(ensemble));
            }
        }
        List<Long> sorted = pauses.stream().sorted().toList();
        System.out.println(consensus + ": writes paused for " + sorted + " ms");

        assertThat(sorted.get(0))
                .as("no timeout is this short, so the stopped peer did not lead")
                .isGreaterThan(500);
        assertThat(sorted.get(ROUNDS / 2)).as("the median of %s", pauses).isLessThan(1_400);
    }

    private static long pauseMillis(ProcessEnsemble ensemble) throws InterruptedException {
        ServerProcess leader = ensemble.awaitLeader();
        FluxkeeperClient client = FluxkeeperClient.builder()
                .singleSession()
                .addresses(ensemble.peer(leader.id % 3 + 1).clientAddress)
                .connect()
                .block(SOON);
        try {
            long end = System.nanoTime() + ROUND.toNanos();
            while (System.nanoTime() < end) {
                Thread.sleep(10);
                client.at("/a").put("before").block(SOON);
            }
            long start = System.nanoTime();
            leader.pause();
            client.at("/a").put("after").block(SOON);
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            Thread.sleep(1_000); // a leader that returned sooner would count as paused, not as failed
            return millis;
        } finally {
            leader.goOn();
            client.close().block(SOON);
        }
    }
}
