package io.fluxkeeper.server.fault;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Repeatedly kills and restarts one peer while eight clients write. Every other victim is the leader. The test runs
 * with one algorithm, then for fewer rounds with the other. Use {@code -Dfault.rounds=100} for a long run,
 * {@code -Dfault.consensus=multi-paxos} for that algorithm only, and {@code -Dfault.seed=N} to vary the victims. It
 * prints the longest write stall that any client saw after each leader kill, and the overall write throughput.
 *
 * <p>By default the next peer is killed as soon as the previous one serves again. This stresses correctness but
 * inflates the times, because a freshly started JVM is still compiling. {@code -Dfault.writes=1000} makes each client
 * complete that many writes between kills. Combined with {@code -Dfault.tiers=4 -Dtest.leakDetection=disabled}, the
 * printed times represent a warm ensemble.
 */
@Tag("long")
class KillRoundsIT {
    private static final int ROUNDS_OF_ZAB = 4;
    private static final int ROUNDS_OF_MULTI_PAXOS = 2;
    /** Writes that each client must complete before the next peer is killed. */
    private static final int WRITES_BETWEEN = Integer.getInteger("fault.writes", 20);

    /** Writes that each client must complete after a kill, to show that it has recovered. */
    private static final int WRITES_AFTER = 20;

    private final Random random = new Random(FaultSeed.VALUE);

    private static Stream<String> algorithms() {
        String only = System.getProperty("fault.consensus");
        return only == null ? Stream.of("zab", "multi-paxos") : Stream.of(only);
    }

    @ParameterizedTest
    @MethodSource("algorithms")
    void noAcknowledgedWriteIsLostAndNoneAppliedTwice(String consensus, @TempDir Path directory) {
        int rounds =
                Integer.getInteger("fault.rounds", consensus.equals("zab") ? ROUNDS_OF_ZAB : ROUNDS_OF_MULTI_PAXOS);
        try (ProcessEnsemble ensemble = ProcessEnsemble.of(consensus, directory)) {
            ensemble.awaitServing();
            Writers writers = Writers.started(ensemble);
            long begin = System.nanoTime();
            List<Long> stalls = new ArrayList<>();
            for (int round = 1; round <= rounds; round++) {
                boolean leader = round % 2 == 1;
                long stall = killAndRestart(ensemble, writers, leader);
                if (leader) {
                    stalls.add(stall);
                    System.out.printf(
                            "round %d: writes stood still for %d ms after the leader's death%n", round, stall);
                }
            }
            double seconds = (System.nanoTime() - begin) / 1e9;
            writers.stopAndCheck(ensemble);
            Collections.sort(stalls);
            long writes = writers.acknowledged();
            System.out.printf(
                    "kill rounds: consensus=%s rounds=%d writes=%d in %.0f s, %.0f/s, client errors=0 trees equal=3;"
                            + " writes stood still after a leader's death: kills=%d median %d ms, worst %d ms%n",
                    consensus,
                    rounds,
                    writes,
                    seconds,
                    writes / seconds,
                    stalls.size(),
                    stalls.get(stalls.size() / 2),
                    stalls.get(stalls.size() - 1));
            writers.close();
        }
    }

    /** @return the longest time that any client waited for a response, in milliseconds */
    long killAndRestart(ProcessEnsemble ensemble, Writers writers, boolean leader) {
        writers.awaitProgress(WRITES_BETWEEN);
        ServerProcess victim = leader ? ensemble.awaitLeader() : ensemble.peer(1 + random.nextInt(3));
        writers.takeLongestGapMillis();
        victim.kill();
        writers.awaitProgress(WRITES_AFTER);
        long stall = writers.takeLongestGapMillis();
        victim.start();
        ensemble.awaitServing(victim);
        return stall;
    }
}
