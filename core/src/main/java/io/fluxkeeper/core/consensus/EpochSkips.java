package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.Zxid;

/**
 * Bounds the epochs that elections use up. Zxids are fencing tokens, so a peer or a backup that has missed elections must continue
 * beyond their epochs. {@code core/docs/internals/membership.md} states the limit.
 */
public final class EpochSkips {
    /** The most epochs that a Zab process skips when it first leads, in all releases. */
    public static final int SKIPPED_MAX = 255;

    /** The missed elections that a jump covers. Peers also take a jump of this size as the sign of an unsafe recovery. */
    public static final int ELECTIONS_COVERED = 1_000;

    /** How many of those elections may have skipped epochs. More would use up the 2^23 epochs in too few jumps. */
    private static final int SKIPS_COVERED = 250;

    private EpochSkips() {}

    /** Scales a skip of up to {@link #SKIPPED_MAX} epochs down as {@code epoch} approaches the maximum. */
    public static long scaled(int skip, long epoch) {
        return skip * Math.max(0, Zxid.EPOCH_MAX - epoch) / Zxid.EPOCH_MAX;
    }

    /** The highest epoch that the covered elections can reach from {@code epoch}. */
    public static long reachableFrom(long epoch) {
        return epoch + ELECTIONS_COVERED + SKIPS_COVERED * scaled(SKIPPED_MAX, epoch);
    }
}
