package io.fluxkeeper.core.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackgroundPaceTest {
    private long millis;

    private BackgroundPace pace(int rank) {
        return new BackgroundPace(rank, () -> millis * 1_000_000, () -> millis);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5, 7})
    void aMajorityAlwaysRestsAndEveryPeerGetsItsTurn(int peers) {
        Set<Integer> worked = new HashSet<>();
        for (millis = 0; millis < 1_000; millis++) {
            List<Integer> working = IntStream.range(0, peers)
                    .filter(rank -> pace(rank).waitNanos() == 0)
                    .boxed()
                    .toList();
            assertThat(working).hasSizeLessThanOrEqualTo(peers / 2);
            worked.addAll(working);
        }
        assertThat(worked).hasSize(peers);
    }

    @Test
    void aReservedStepWaitsForItsLateCaller() {
        BackgroundPace pace = pace(1);
        millis += pace.reserveStep() / 1_000_000 + 1;

        assertThat(pace.waitNanos()).isPositive();
        assertThat(pace.reserveStep()).isZero();
        assertThat(pace.waitNanos()).isZero();
    }

    @Test
    void checkpointsThatAreDueTogetherBeginInTurnsAndNoLater() {
        long tenSeconds = 10_000_000_000L;
        for (millis = 0; millis < 1_000; millis += 7) {
            long[] delays = IntStream.range(0, 3)
                    .mapToLong(rank -> pace(rank).toTurn(tenSeconds))
                    .sorted()
                    .toArray();
            assertThat(delays[2]).isLessThanOrEqualTo(tenSeconds);
            assertThat(List.of(delays[1] - delays[0], delays[2] - delays[1])).containsOnly(250_000_000L);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 20})
    void endlessWorkGetsASmallShareOfTheTime(int stepMillis) {
        BackgroundPace pace = pace(1);
        long worked = 0;
        while (millis < 100_000) {
            long start = pace.now();
            if (pace.waitNanos() == 0) {
                millis += stepMillis;
                worked += stepMillis;
                pace.stepped(start);
            }
            millis += pace.waitNanos() / 1_000_000;
        }
        assertThat(worked).isBetween(5_000L, 10_000L);
    }
}
