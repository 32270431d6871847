package io.fluxkeeper.core.backup;

import io.fluxkeeper.core.Zxid;

/**
 * Chooses the first epoch of a restored ensemble. That epoch must exceed all epochs used before, because clients reject
 * zxids older than those they have seen, and fencing tokens must increase.
 *
 * <p>This must hold even if the same backup is restored twice. The two restores differ only in when they run, so the
 * number of skipped epochs depends on the backup's age. There are only 2^23 epochs, so the number skipped grows with
 * the square root of the backup's age and stays below a quarter of the remaining epochs.
 */
public final class EpochLeap {
    /**
     * The minimum number of epochs to skip. The original ensemble may have started new epochs after the backup was
     * taken, but is unlikely to have started this many in a short time.
     */
    private static final long EPOCHS_MIN = 1_000;

    private static final double EPOCHS_PER_ROOT_SECOND = 200;
    private static final int SHARE_OF_REMAINING = 4;

    private EpochLeap() {}

    /**
     * Returns the first epoch of an ensemble that is restored from a backup taken in {@code backupEpoch}.
     *
     * @param ageMillis the time since the backup's last transaction; negative if a clock is wrong
     */
    public static long after(long backupEpoch, long ageMillis) {
        long minimum = backupEpoch + EPOCHS_MIN;
        double leapMax = Math.max(1.0, (double) (Zxid.EPOCH_MAX - minimum) / SHARE_OF_REMAINING);
        double wanted = EPOCHS_PER_ROOT_SECOND * Math.sqrt(Math.max(0, ageMillis) / 1_000.0);
        return minimum + (long) (leapMax * wanted / (leapMax + wanted));
    }
}
