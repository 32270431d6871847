package io.fluxkeeper.core.consensus.everyorder;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Quorum rules for single and joint configurations. */
final class Quorums {
    private final List<Integer> sets;
    private final boolean begunCount;

    Quorums(List<Integer> sets, @Nullable Rule broken) {
        this.sets = sets;
        begunCount = broken != Rule.BEGUN_SETS_COUNT;
    }

    /** Whether the peers are a majority of the committed voter set and of each pending one. */
    boolean isReachedBy(int peers, KnownConfigs memory) {
        if (!isMajority(peers, KnownConfigs.setOf(memory.settled()))) {
            return false;
        }
        for (long rest = begunCount ? memory.begun() : 0; rest != 0; rest &= rest - 1) {
            if (!isMajority(peers, KnownConfigs.setOf(Long.numberOfTrailingZeros(rest)))) {
                return false;
            }
        }
        return true;
    }

    /** Whether the peers are a majority of at least one voter set. */
    boolean isReachedInAnyBy(int peers) {
        for (int set = 0; set < sets.size(); set++) {
            if (isMajority(peers, set)) {
                return true;
            }
        }
        return false;
    }

    /** Whether adding {@code more} forms a quorum, and no smaller addition would. */
    boolean isJustReachedBy(int peers, int more, KnownConfigs memory) {
        if (!isReachedBy(peers | more, memory)) {
            return false;
        }
        for (int rest = more; rest != 0; rest &= rest - 1) {
            if (isReachedBy(peers | more & ~Integer.lowestOneBit(rest), memory)) {
                return false;
            }
        }
        return true;
    }

    boolean isMajority(int peers, int set) {
        int voters = sets.get(set);
        return 2 * Integer.bitCount(peers & voters) > Integer.bitCount(voters);
    }
}
