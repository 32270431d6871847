package io.fluxkeeper.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StallHistoryTest {
    private static final long MILLI = 1_000_000;

    private final StallHistory spans = new StallHistory();

    /** The clock has an arbitrary origin and may overflow. */
    @ParameterizedTest
    @ValueSource(longs = {0, -70 * MILLI, Long.MAX_VALUE - 70 * MILLI})
    void reportsTheStallTimeWithinAnInterval(long zero) {
        spans.add(zero + 50 * MILLI, zero + 100 * MILLI);
        spans.add(zero + 100 * MILLI, zero + 101 * MILLI); // too short to be recorded
        spans.add(zero + 200 * MILLI, zero + 300 * MILLI);

        assertThat(spans.within(zero, zero + 400 * MILLI)).isEqualTo(150 * MILLI);
        assertThat(spans.within(zero + 60 * MILLI, zero + 210 * MILLI)).isEqualTo(50 * MILLI);
        assertThat(spans.within(zero + 110 * MILLI, zero + 190 * MILLI)).isZero();
    }

    @Test
    void keepsOnlyTheMostRecentStalls() {
        for (long i = 0; i < 5_000; i++) {
            spans.add(i * 20 * MILLI, (i * 20 + 10) * MILLI);
        }

        assertThat(spans.within(0, 20 * MILLI)).isZero();
        assertThat(spans.within(90_000 * MILLI, 100_000 * MILLI)).isEqualTo(5_000 * MILLI);
    }
}
