package io.fluxkeeper.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FairShareTest {

    private static final long BUDGET = 1 << 20;

    @Test
    void oneClientStopsAtSevenEighths() {
        assertThat(takeAll(0)).isEqualTo(BUDGET / 8 * 7);
    }

    @Test
    void theReserveServesAnother128ClientsAndIsNeverExceeded() {
        long used = takeAll(0);
        for (int client = 0; client < 128; client++) {
            long taken = takeAll(used);
            assertThat(taken).isEqualTo(1_024);
            used += taken;
        }
        assertThat(used).isEqualTo(BUDGET);
        assertThat(takeAll(used)).isZero();
    }

    private static long takeAll(long usedByOthers) {
        long held = 0;
        while (FairShare.admits(BUDGET, usedByOthers + held, held, 64)) {
            held += 64;
        }
        return held;
    }
}
