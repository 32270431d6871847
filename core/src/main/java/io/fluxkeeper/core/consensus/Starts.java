package io.fluxkeeper.core.consensus;

import java.util.ArrayList;
import java.util.List;

/**
 * A peer's recent boots, for rollback detection. Other peers remember the latest boot that they have seen. A data
 * directory that lacks this boot was cloned or rolled back, and may have lost writes that the peer acknowledged.
 *
 * @param newest the number of the latest boot; 0 before the first
 * @param votesSince the boot in which this peer got its current vote; earlier boots are ignored
 * @param bits the random bits of the most recent boots, newest first
 */
public record Starts(long newest, long votesSince, List<Integer> bits) {
    public static final Starts NONE = new Starts(0, 0, List.of());

    /** The number of boots recorded. An older boot that another peer remembers cannot be verified. */
    private static final int KEPT = 16;

    /** How far a peer that regains its vote skips ahead, past any boot numbers that its lost data may have used. */
    private static final long NEW_VOTE_STEP = 1_000;

    public Starts {
        bits = List.copyOf(bits);
    }

    public Starts next(int newBits) {
        List<Integer> all = new ArrayList<>(List.of(newBits));
        all.addAll(bits.subList(0, Math.min(bits.size(), KEPT - 1)));
        return new Starts(newest + 1, votesSince, all);
    }

    /**
     * Restarts the boot history when this peer has caught up and regains its vote.
     *
     * @param told the highest boot number of this peer that any other peer has reported
     */
    public Starts withNewVote(long told) {
        long number = Math.max(newest, told) + NEW_VOTE_STEP;
        return new Starts(number, number, bits.isEmpty() ? List.of() : bits.subList(0, 1));
    }

    public Start last() {
        return new Start(newest, bits.isEmpty() ? 0 : bits.get(0));
    }

    /** Whether a boot that another peer saw is missing from this history. Ignores boots before the current vote. */
    public boolean lack(Start met) {
        if (met.number() < votesSince) {
            return false;
        }
        long ago = newest - met.number();
        return ago < 0 || ago < bits.size() && bits.get((int) ago) != met.bits();
    }
}
