package io.fluxkeeper.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.EpochSkips;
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
        assertThat(EpochLeap.after(5, -DAY)).isEqualTo(EpochLeap.after(5, 0));
        assertThat(EpochLeap.after(5, Long.MAX_VALUE)).isLessThan(Zxid.EPOCH_MAX / 4 + EpochLeap.after(5, 0));
    }

    @Test
    void restoreOfAFreshBackupStartsAboveTheElectionsAndTheUnsafeRecoveryThatItHasMissed() {
        for (long backup : new long[] {0, 5, 100_000, 4_000_000, 8_000_000}) {
            long epoch = backup;
            for (int election = 1; election < 1_000; election++) {
                epoch++;
                epoch += election <= 250 ? 255 * (Zxid.EPOCH_MAX - epoch) / Zxid.EPOCH_MAX : 0;
            }
            assertThat(EpochSkips.reachableFrom(backup)).isGreaterThan(epoch);
            assertThat(EpochLeap.after(backup, 0)).isGreaterThan(EpochSkips.reachableFrom(epoch));
        }
    }

    @Test
    void epochsLastFor200RestoresOfFreshBackups() {
        long epoch = 0;
        for (int restore = 0; restore < 200; restore++) {
            epoch = EpochLeap.after(epoch, MINUTE);
        }
        assertThat(epoch).isLessThan(Zxid.EPOCH_MAX);
    }
}
