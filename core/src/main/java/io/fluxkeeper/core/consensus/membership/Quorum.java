package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Majority arithmetic over the voters. Consensus is safe because any two majorities share a voter. During a membership
 * change (joint consensus) there are several voter sets, and a quorum needs a majority of each.
 */
public final class Quorum {
    /**
     * Stands for an unknown value in {@link #highest}. The caller supplies it for a voter whose value is unknown, and
     * the method returns it if the voters with known values are not a quorum.
     */
    public static final long NONE = -1;

    private final List<SortedSet<PeerId>> sets = new ArrayList<>();
    private final SortedSet<PeerId> voters;

    /** A simple majority of one voter set. */
    public Quorum(Collection<PeerId> voters) {
        this(List.of(voters), voters);
    }

    private Quorum(List<? extends Collection<PeerId>> sets, Collection<PeerId> all) {
        for (Collection<PeerId> set : sets) {
            Invariant.check(!set.isEmpty(), "a quorum needs at least one voter");
            this.sets.add(Collections.unmodifiableSortedSet(new TreeSet<>(set)));
        }
        this.voters = Collections.unmodifiableSortedSet(new TreeSet<>(all));
    }

    /** A joint quorum, which needs a majority of each set. */
    static Quorum ofEach(List<? extends Collection<PeerId>> sets) {
        TreeSet<PeerId> all = new TreeSet<>();
        sets.forEach(all::addAll);
        return new Quorum(sets, all);
    }

    /** The voters of all sets, in id order. */
    public SortedSet<PeerId> voters() {
        return voters;
    }

    /** The size of a majority of the first voter set, which is the committed one in a joint configuration. */
    public int size() {
        return majorityOf(sets.get(0));
    }

    private static int majorityOf(SortedSet<PeerId> set) {
        return set.size() / 2 + 1;
    }

    /** Whether these peers form a quorum. Non-voters are ignored. */
    public boolean isReachedBy(Collection<PeerId> agreeing) {
        return isReachedWhere(agreeing::contains);
    }

    public boolean isReachedWhere(Predicate<PeerId> holds) {
        return highest(voter -> holds.test(voter) ? 1 : 0) == 1;
    }

    /**
     * The highest value that a majority of every set has reached.
     *
     * @param value a voter's progress, at least 0; {@link #NONE} if unknown
     */
    public long highest(ToLongFunction<PeerId> value) {
        long lowest = Long.MAX_VALUE;
        for (int i = 0; i < sets.size(); i++) {
            lowest = Math.min(lowest, highest(sets.get(i), value));
        }
        return lowest;
    }

    private static long highest(SortedSet<PeerId> set, ToLongFunction<PeerId> value) {
        long[] values = new long[set.size()];
        int at = 0;
        for (PeerId voter : set) {
            values[at++] = value.applyAsLong(voter);
        }
        Arrays.sort(values);
        return values[values.length - majorityOf(set)];
    }

    /** The value that a quorum agrees on; null if there is none yet. */
    public <T> @Nullable T agreed(Map<PeerId, T> responses) {
        for (T candidate : responses.values()) {
            if (isReachedWhere(voter -> candidate.equals(responses.get(voter)))) {
                return candidate;
            }
        }
        return null;
    }
}
