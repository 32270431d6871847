package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * The restored backup with which an ensemble is bootstrapped. It is encoded in the ensemble id, so that founders which start
 * empty store it durably together with their membership. Such ids are even and have bit 62 set; all other ids are odd or small.
 *
 * @param fingerprint tells backups apart
 * @param epoch of the last entry that the restore wrote; it depends on the time of the restore
 */
public record InitialState(int fingerprint, long epoch) {
    private static final long RESTORED = 1L << 62;
    private static final int EPOCH_AT = 39;
    private static final int FINGERPRINT_AT = 19;
    private static final int FINGERPRINT_MASK = (1 << (EPOCH_AT - FINGERPRINT_AT)) - 1;
    private static final long RANDOM_MASK = (1L << FINGERPRINT_AT) - 2;

    /** What a directory has that was restored and belongs to no ensemble yet; null for any other. */
    static @Nullable InitialState of(RecoveredLog log) {
        if (log.membership() != Membership.NONE || log.base().equals(Zxid.ZERO)) {
            return null;
        }
        Zxid last = log.accepted().isEmpty()
                ? log.last()
                : log.accepted().get(log.accepted().size() - 1).slot();
        return new InitialState((int) log.baseChain() & FINGERPRINT_MASK, last.epoch());
    }

    /** Null for an ensemble that began empty. */
    public static @Nullable InitialState ofEnsemble(long ensembleId) {
        return (ensembleId & (RESTORED | 1)) != RESTORED
                ? null
                : new InitialState(
                        (int) (ensembleId >>> FINGERPRINT_AT) & FINGERPRINT_MASK,
                        ensembleId >>> EPOCH_AT & Zxid.EPOCH_MAX);
    }

    /** The id of an ensemble with this initial state. */
    long ensembleId(long random) {
        return RESTORED | epoch << EPOCH_AT | (long) fingerprint << FINGERPRINT_AT | (random & RANDOM_MASK);
    }

    /** Whether a peer with the other state can follow a leader with this one: the same backup, restored no later. */
    boolean supersedes(InitialState other) {
        return fingerprint == other.fingerprint && epoch >= other.epoch;
    }
}
