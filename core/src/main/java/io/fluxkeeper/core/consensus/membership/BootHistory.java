package io.fluxkeeper.core.consensus.membership;

import java.util.ArrayList;
import java.util.List;

/**
 * A peer's recent boots, for rollback detection. Other peers remember the latest boot that they have seen. If that boot
 * is missing from the history, the data directory was cloned or rolled back, and may have lost writes that the peer
 * acknowledged.
 *
 * @param newest the number of the latest boot; 0 before the first
 * @param votesSince the boot in which this peer last became a voter; earlier boots are ignored
 * @param nonces the random bits of the most recent boots, newest first
 */
public record BootHistory(long newest, long votesSince, List<Integer> nonces) {
    public static final BootHistory NONE = new BootHistory(0, 0, List.of());

    /**
     * The number of boots that the history keeps. If another peer reports an older boot, this peer cannot check it and
     * assumes that no rollback happened.
     */
    private static final int KEPT = 16;

    /**
     * A peer that regains its vote skips this many boot numbers. The peer may have lost the record of its earlier boots
     * along with its data, and must not use their numbers again.
     */
    private static final long NEW_VOTE_STEP = 1_000;

    public BootHistory {
        nonces = List.copyOf(nonces);
    }

    public BootHistory next(int nonce) {
        List<Integer> all = new ArrayList<>(List.of(nonce));
        all.addAll(nonces.subList(0, Math.min(nonces.size(), KEPT - 1)));
        return new BootHistory(newest + 1, votesSince, all);
    }

    /**
     * Restarts the boot history when this peer has caught up and regains its vote.
     *
     * @param highestReported the highest boot number of this peer that any other peer has reported
     */
    public BootHistory withNewVote(long highestReported) {
        long number = Math.max(newest, highestReported) + NEW_VOTE_STEP;
        return new BootHistory(number, number, nonces.isEmpty() ? List.of() : nonces.subList(0, 1));
    }

    public Boot last() {
        return new Boot(newest, nonces.isEmpty() ? 0 : nonces.get(0));
    }

    /** The opposite of {@link #isMissing}, except that a boot that is too old to check is not accounted for. */
    boolean accountsFor(Boot seen) {
        return seen.number() < votesSince || !isMissing(seen) && newest - seen.number() < nonces.size();
    }

    /**
     * Whether another peer saw a boot that this history lacks, which means that the data directory was cloned or rolled
     * back. Always false for boots before {@link #votesSince}.
     */
    public boolean isMissing(Boot seen) {
        if (seen.number() < votesSince) {
            return false;
        }
        long ago = newest - seen.number();
        return ago < 0 || ago < nonces.size() && nonces.get((int) ago) != seen.nonce();
    }
}
