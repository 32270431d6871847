package io.fluxkeeper.samples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SettlingTest {
    private long millis;

    @Test
    void theNextRoundWaitsForWorkThatOutlastsTheUsualPause() throws InterruptedException {
        Settling.await(() -> Math.min(millis, 2_000) * 1_000, slept -> millis += slept);

        assertThat(millis).isBetween(2_000L, 2_000 + 2 * Trial.SETTLE_MILLIS);
    }

    @Test
    void heartbeatsDoNotLengthenThePause() throws InterruptedException {
        Settling.await(() -> millis * 100, slept -> millis += slept);

        assertThat(millis).isEqualTo(Trial.SETTLE_MILLIS);
    }

    @Test
    void serversThatStayBusyDoNotHangTheComparison() throws InterruptedException {
        Settling.await(() -> millis * 1_000, slept -> millis += slept);

        assertThat(millis).isEqualTo(Settling.MILLIS_MAX);
    }
}
