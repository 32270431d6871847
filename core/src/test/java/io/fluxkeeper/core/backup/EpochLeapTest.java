package io.fluxkeeper.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import org.junit.jupiter.api.Test;

class EpochLeapTest {
    private static final long MINUTE = 60_000;
    private static final long DAY = 24 * 60 * MINUTE;

    @Test
    void laterRestoreStartsAtAHigherEpoch() {
        assertThat(EpochLeap.after(5, DAY + MINUTE) - EpochLeap.after(5, DAY)).isGreaterThanOrEqualTo(18);
        assertThat(EpochLeap.after(5, 30 * DAY + MINUTE) - EpochLeap.after(5, 30 * DAY))
                .isGreaterThanOrEqualTo(2);
    }

    @Test
    void wrongClockStillAdvancesTheEpochWithoutExhaustingEpochs() {
        assertThat(EpochLeap.after(5, -DAY)).isEqualTo(1_005);
        assertThat(EpochLeap.after(5, Long.MAX_VALUE)).isLessThan(Zxid.EPOCH_MAX / 4 + 1_005);
    }
}
