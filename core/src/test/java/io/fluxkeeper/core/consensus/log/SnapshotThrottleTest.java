package io.fluxkeeper.core.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SnapshotThrottleTest {
    private static final int BYTES_MAX = 100 * SnapshotThrottle.SLOW_TICKS;
    private static final int KEPT = BYTES_MAX / 2 + 1_000;

    private final SnapshotThrottle pace = new SnapshotThrottle(BYTES_MAX);

    private long tick;

    private void outrun() {
        pace.tick(++tick, BYTES_MAX + 1);
        pace.ended(BYTES_MAX + 1);
        pace.tick(++tick, 0);
    }

    @Test
    void firstTransferDoesNotThrottleWrites() {
        pace.tick(100, KEPT);

        assertThat(pace.allowsWrites(BYTES_MAX)).isTrue();
        assertThat(pace.isOutrun(BYTES_MAX)).isFalse();
        assertThat(pace.isOutrun(BYTES_MAX + 1)).isTrue();
    }

    @Test
    void afterAnOutrunTransferHalfOfTheBudgetIsReleasedGradually() {
        outrun();
        pace.tick(99, BYTES_MAX / 2);
        assertThat(pace.allowsWrites(BYTES_MAX)).isTrue();

        pace.tick(100, KEPT);
        assertThat(pace.allowsWrites(KEPT)).as("the first write of a tick").isTrue();
        assertThat(pace.allowsWrites(KEPT + 1)).isFalse();

        pace.tick(100 + SnapshotThrottle.SLOW_TICKS / 2, KEPT + 1);
        assertThat(pace.allowsWrites((KEPT + BYTES_MAX) / 2)).isTrue();
        assertThat(pace.allowsWrites((KEPT + BYTES_MAX) / 2 + 1)).isFalse();
    }

    @Test
    void eachOutrunTransferDoublesTheTimeForTheNext() {
        outrun();
        outrun();

        pace.tick(100, KEPT);
        pace.tick(100 + SnapshotThrottle.SLOW_TICKS, KEPT);

        assertThat(pace.allowsWrites((KEPT + BYTES_MAX) / 2 + 1)).isFalse();
    }

    @Test
    void transfersOutrunTogetherCountOnce() {
        pace.tick(1, BYTES_MAX + 1);
        for (int i = 0; i <= SnapshotThrottle.SLOWED_MAX; i++) {
            pace.ended(BYTES_MAX + 1);
        }

        pace.tick(2, KEPT);

        assertThat(pace.allowsWrites(BYTES_MAX)).isFalse();
    }

    /** Regardless of its outcome; otherwise a peer that keeps falling behind would throttle writes forever. */
    @Test
    void throttledTransferCountsTowardsTheAttemptLimit() {
        outrun();
        for (int i = 0; i < SnapshotThrottle.SLOWED_MAX; i++) {
            pace.tick(100 + i, KEPT);
            assertThat(pace.allowsWrites(BYTES_MAX)).isFalse();
            pace.ended(KEPT);
        }

        pace.tick(200, KEPT);

        assertThat(pace.allowsWrites(BYTES_MAX)).isTrue();
    }

    /** A peer that cannot keep up even with throttled writes must not hold back the ensemble. */
    @Test
    void throttlingStopsAfterTheAttemptLimit() {
        for (int i = 0; i <= SnapshotThrottle.SLOWED_MAX; i++) {
            outrun();
        }

        pace.tick(100, KEPT);

        assertThat(pace.allowsWrites(BYTES_MAX)).isTrue();
    }

    @Test
    void throttleResetsAfterAQuietPeriod() {
        outrun();
        pace.tick(SnapshotThrottle.FORGET_TICKS, KEPT);
        assertThat(pace.allowsWrites(BYTES_MAX)).isFalse();
        pace.ended(KEPT);

        pace.tick(2 * SnapshotThrottle.FORGET_TICKS + 1, KEPT);

        assertThat(pace.allowsWrites(BYTES_MAX)).isTrue();
    }

    /** Otherwise a follower that gains only while writes are throttled would keep them throttled forever. */
    @Test
    void throttleTimerDoesNotRestartDuringATransfer() {
        outrun();
        pace.tick(100, KEPT);
        pace.tick(100 + SnapshotThrottle.SLOW_TICKS / 2, 1);

        pace.tick(100 + SnapshotThrottle.SLOW_TICKS, KEPT);

        assertThat(pace.allowsWrites(BYTES_MAX)).isTrue();
    }
}
