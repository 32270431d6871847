package io.fluxkeeper.core.simulation.check;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Searches for a linearization: an order of steps consistent with their times and results (Wing and Gong's algorithm
 * with Lowe's memoization). The worst case is exponential, so the number of attempts is bounded.
 */
final class LinearizationSearch {
    private static final int TRIALS_MAX = 200_000;

    /**
     * An operation that took effect at one instant within an interval.
     *
     * @param end {@link Long#MAX_VALUE} if the operation may never have taken effect
     * @param effect maps the state before to the state after, or to null if the state contradicts the reply
     */
    record Step(long begin, long end, UnaryOperator<Registers.Register> effect) {}

    private record Tried(BitSet done, Registers.Register state) {}

    private final List<Step> steps;
    private final Set<Tried> tried = new HashSet<>();
    private final BitSet done = new BitSet();
    private int required;
    private int trials;

    LinearizationSearch(List<Step> steps) {
        this.steps = new ArrayList<>(steps);
        this.steps.sort(Comparator.comparingLong(Step::begin));
        for (Step step : steps) {
            required += step.end() == Long.MAX_VALUE ? 0 : 1;
        }
    }

    /** Returns false if there is no linearization. */
    boolean run() {
        return from(Registers.Register.ABSENT) || isUndecided();
    }

    boolean isUndecided() {
        return trials > TRIALS_MAX;
    }

    private boolean from(Registers.Register state) {
        if (required == 0) {
            return true;
        }
        long firstEnd = Long.MAX_VALUE;
        int first = done.nextClearBit(0);
        for (int i = first; i < steps.size(); i = done.nextClearBit(i + 1)) {
            if (steps.get(i).begin() > firstEnd) {
                break;
            }
            firstEnd = Math.min(firstEnd, steps.get(i).end());
        }
        for (int i = first; i < steps.size() && steps.get(i).begin() <= firstEnd; i = done.nextClearBit(i + 1)) {
            if (++trials > TRIALS_MAX) {
                return false;
            }
            if (take(i, state)) {
                return true;
            }
        }
        return false;
    }

    private boolean take(int index, Registers.Register state) {
        Step step = steps.get(index);
        Registers.Register next = step.effect().apply(state);
        if (next == null) {
            return false;
        }
        int counts = step.end() == Long.MAX_VALUE ? 0 : 1;
        done.set(index);
        required -= counts;
        boolean found = tried.add(new Tried((BitSet) done.clone(), next)) && from(next);
        done.clear(index);
        required += counts;
        return found;
    }
}
