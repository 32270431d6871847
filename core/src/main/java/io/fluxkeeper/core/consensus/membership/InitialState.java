package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the restored backup that an ensemble is bootstrapped from. The fields are packed in the ensemble id.
 * Every peer that bootstraps the ensemble persists that id, so even a peer that lacks the backup remembers which backup
 * the ensemble starts from. An id that encodes a backup is even and has bit 62 set; all other ids are odd or small.
 *
 * @param fingerprint identifies the backup
 * @param epoch the epoch of the last entry that the restore wrote; a later restore has a higher epoch
 */
public record InitialState(int fingerprint, long epoch) {
    private static final long RESTORED = 1L << 62;
    private static final int EPOCH_AT = 39;
    private static final int FINGERPRINT_AT = 19;
    private static final int FINGERPRINT_MASK = (1 << (EPOCH_AT - FINGERPRINT_AT)) - 1;
    private static final long RANDOM_MASK = (1L << FINGERPRINT_AT) - 2;

    /** The initial state of a restored data directory that has joined no ensemble yet; null for any other directory. */
    public static @Nullable InitialState of(RecoveredLog log) {
        if (log.membership() != Membership.NONE || log.base().equals(Zxid.ZERO)) {
            return null;
        }
        Zxid last = log.accepted().isEmpty()
                ? log.last()
                : log.accepted().get(log.accepted().size() - 1).slot();
        return new InitialState((int) log.baseChain() & FINGERPRINT_MASK, last.epoch());
    }

    /** Decodes an ensemble id; null if the ensemble was not bootstrapped from a backup. */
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

    /**
     * Whether a leader with this initial state can lead a follower whose initial state is {@code other}. Both peers
     * must have the same backup, and the follower's restore must not be later than the leader's.
     */
    public boolean supersedes(InitialState other) {
        return fingerprint == other.fingerprint && epoch >= other.epoch;
    }
}
