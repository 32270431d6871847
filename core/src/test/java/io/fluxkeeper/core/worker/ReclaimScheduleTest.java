package io.fluxkeeper.core.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.journal.JournalSettings;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReclaimScheduleTest {
    private final CountedRounds store = new CountedRounds();
    private long millis;
    private long spareBytes = Long.MAX_VALUE;

    /** It is not this peer's turn at time 0. */
    private final ReclaimSchedule schedule = new ReclaimSchedule(
            new BackgroundPace(1, () -> millis * 1_000_000, () -> millis),
            JournalSettings.DEFAULT.segmentBytes(),
            () -> spareBytes);

    @ParameterizedTest
    @CsvSource({"1, 60", "400, 3", "100000, 1"})
    void aLargeStateIsSearchedLessOften(long mebibytes, int roundsPerHour) throws IOException {
        store.roundSteps = 3;
        store.roundBytes = mebibytes << 20;
        while (millis < Duration.ofHours(1).toMillis()) {
            millis += schedule.advance(store) / 1_000_000;
        }
        assertThat(store.rounds).isEqualTo(roundsPerHour);
    }

    @Test
    void aLargeStateIsSearchedEveryMinuteWhileSomebodyWaits() throws IOException {
        store.roundSteps = 3;
        store.roundBytes = 1L << 30;
        for (; millis < Duration.ofMinutes(10).toMillis(); millis += schedule.advance(store) / 1_000_000) {
            schedule.retrySoon();
        }
        assertThat(store.rounds).isBetween(9, 10);
    }

    @Test
    void waitingDoesNotPostponeARoundThatIsDue() throws IOException {
        store.roundSteps = 3;
        schedule.retrySoon();
        runUntilItRests();
        assertThat(store.rounds).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"400, 100000, 410", "4000, 600, 310"})
    void garbageStaysNearTheSizeOfTheStateAndHalfTheSpareSpace(
            long stateMebibytes, long spareMebibytes, long garbageMax) throws IOException {
        store.roundSteps = 3;
        store.roundBytes = stateMebibytes << 20;
        long garbage = 0;
        for (; millis < Duration.ofHours(1).toMillis(); millis += 500) {
            int rounds = store.rounds;
            schedule.logged(1 << 20);
            spareBytes = (spareMebibytes - ++garbage) << 20;
            runUntilItRests();

            assertThat(garbage).isLessThan(garbageMax);
            garbage = store.rounds == rounds ? garbage : 0;
        }
    }

    @Test
    void aRoundOverALargeStateKeepsRestingUnderModestWrites() throws IOException {
        store.roundBytes = 400 << 20;
        startARoundThatRests();

        schedule.logged(100 << 20);
        runUntilItRests();

        assertThat(store.stepsLeft).isEqualTo(3);
    }

    @Test
    void aRoundStopsRestingUnderHeavyWrites() throws IOException {
        startARoundThatRests();
        schedule.logged(100 << 20);
        runUntilItRests();
        assertThat(store.stepsLeft).isZero();
    }

    /** The running round has scanned an older checkpoint. */
    @Test
    void aRequestHurriesTheCurrentRoundAndGetsANewOne() throws IOException {
        startARoundThatRests();
        schedule.request(0);
        runUntilItRests();
        assertThat(store.rounds).isEqualTo(2);
        assertThat(store.stepsLeft).isZero();
    }

    private void startARoundThatRests() throws IOException {
        store.roundSteps = 3;
        runUntilItRests();
        assertThat(store.stepsLeft).isEqualTo(3);
    }

    private void runUntilItRests() throws IOException {
        for (int steps = 0; schedule.advance(store) == 0; steps++) {
            assertThat(steps).isLessThan(100);
        }
    }
}
