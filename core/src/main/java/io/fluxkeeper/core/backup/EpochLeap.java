package io.fluxkeeper.core.backup;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.EpochSkips;

/**
 * Chooses the first epoch of a restored ensemble. That epoch must exceed all epochs used before, because clients reject
 * zxids older than those they have seen, and fencing tokens must increase.
 *
 * <p>This must hold even if the same backup is restored twice. The two restores differ only in when they run, so the
 * number of skipped epochs depends on the backup's age. There are only 2^23 epochs, so the number skipped grows with
 * the square root of the backup's age and stays below a quarter of the remaining epochs.
 */
public final class EpochLeap {
    private static final double EPOCHS_PER_ROOT_SECOND = 200;
    private static final int SHARE_OF_REMAINING = 4;

    private EpochLeap() {}

    /** Returns the first epoch after the final state of a service, which has used no later epoch. */
    static long afterFinal(long lastEpoch) {
        return lastEpoch + EpochSkips.ELECTIONS_COVERED;
    }

    /**
     * Returns the first epoch of an ensemble that is restored from a backup taken in {@code backupEpoch}.
     *
     * @param ageMillis the time since the backup's last transaction; negative if a clock is wrong
     */
    public static long after(long backupEpoch, long ageMillis) {
        // Since the backup, the original ensemble may have had elections, and an unsafe recovery that jumped as far
        // again.
        long minimum = EpochSkips.reachableFrom(EpochSkips.reachableFrom(backupEpoch));
        double leapMax = Math.max(1.0, (double) (Zxid.EPOCH_MAX - minimum) / SHARE_OF_REMAINING);
        double wanted = EPOCHS_PER_ROOT_SECOND * Math.sqrt(Math.max(0, ageMillis) / 1_000.0);
        return minimum + (long) (leapMax * wanted / (leapMax + wanted));
    }
}
