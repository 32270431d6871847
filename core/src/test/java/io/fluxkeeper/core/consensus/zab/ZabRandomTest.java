package io.fluxkeeper.core.consensus.zab;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.RandomRun;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Random runs ({@link RandomRun}) of a whole ensemble.
 *
 * <p>To replay one: {@code mvn test -pl core -am -Dtest=ZabRandomTest -Dzab.seed=123}. {@code -Dzab.seeds=} runs more.
 */
class ZabRandomTest {
    private static final int SEEDS = 300;

    @Test
    void noDeliveredEntryIsLostAndAllPeersServeAfterHealing() {
        Long only = Long.getLong("zab.seed");
        long first = only == null ? 0 : only;
        long count = only == null ? Long.getLong("zab.seeds", SEEDS) : 1;
        TreeMap<String, Integer> sent = new TreeMap<>();
        for (long seed = first; seed < first + count; seed++) {
            run(seed, sent);
        }
        if (count >= SEEDS) {
            // The runs are useful only if they reach every phase of the protocol. (A rejected TRUNC needs a specific
            // sequence of three failed leaders; ZabSynchronizationTest covers it.)
            assertThat(sent.keySet())
                    .containsAll(Stream.of(ZabMessage.class.getPermittedSubclasses())
                            .filter(kind -> kind != ZabMessage.TruncRefused.class)
                            .map(Class::getSimpleName)
                            .toList());
        }
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        assertThat(run(7, new TreeMap<>())).isEqualTo(run(7, new TreeMap<>()));
    }

    /** Uses small limits, so that windows fill up and followers need SNAP instead of DIFF. */
    private static ZabCluster cluster(int peers, SplittableRandom random) {
        ZabLimits limits = new ZabLimits(
                random.nextInt(60, 600),
                random.nextInt(60, 600),
                5_000,
                random.nextInt(0, 20),
                100,
                100_000,
                40,
                100_000,
                1_000);
        return new ZabCluster(peers, ZabCluster.TIMING, limits);
    }

    private static String run(long seed, TreeMap<String, Integer> sent) {
        try {
            RandomRun run = new RandomRun(seed, ZabRandomTest::cluster);
            String end = run.go();
            run.countSent(sent);
            return end;
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + " (-Dzab.seed=" + seed + "): " + e.getMessage(), e);
        }
    }
}
