package io.fluxkeeper.core.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The scenarios of one run.
 *
 * @param baseSeed the seed of the run's random streams; adding blobs or recipes to a seed does not change it
 */
record Scenarios(long baseSeed, Set<Scenario> all) {
    /** Each seed from this one on draws two or three scenarios, and any of the {@link #WORKLOADS}. */
    static final long FIRST_MIXED_SEED = 40_000_000;

    /** The pairs that no run has, each with its reason. */
    static final Map<Set<Scenario>, String> INCOMPATIBLE = Map.of();

    /** These only change what the clients send, so they do not count among a mixed run's two or three. */
    static final Set<Scenario> WORKLOADS =
            Collections.unmodifiableSet(EnumSet.of(Scenario.RICH_WRITES, Scenario.BLOBS, Scenario.RECIPES));

    /** With {@link Scenario#BLOBS}, the base seeds from here up to the first scenario's range end with {@link FillingDisks}. */
    static final long FIRST_FILLING_SEED = 300_000;

    static final long FIRST_RETURNING_SEED = 3_500_000;

    private static final int WORKLOAD_ONE_IN = 3;

    Scenarios {
        all = Collections.unmodifiableSet(all);
    }

    static Scenarios of(long seed) {
        return seed >= FIRST_MIXED_SEED ? drawn(seed) : ofRange(seed);
    }

    private static Scenarios drawn(long seed) {
        SplittableRandom random = new SplittableRandom(~seed * 79);
        List<Scenario> candidates = new ArrayList<>(List.of(Scenario.values()));
        candidates.removeAll(WORKLOADS);
        Set<Scenario> all = EnumSet.noneOf(Scenario.class);
        for (int left = 2 + random.nextInt(2); left > 0; left--) {
            Scenario next = candidates.remove(random.nextInt(candidates.size()));
            candidates.removeIf(other -> INCOMPATIBLE.containsKey(Set.of(next, other)));
            all.add(next);
        }
        WORKLOADS.stream()
                .filter(workload -> random.nextInt(WORKLOAD_ONE_IN) == 0)
                .forEach(all::add);
        return new Scenarios(seed, all);
    }

    private static Scenarios ofRange(long seed) {
        Set<Scenario> all = EnumSet.noneOf(Scenario.class);
        long base = seed;
        for (Scenario added : List.of(Scenario.RECIPES, Scenario.BLOBS)) {
            if (base >= added.firstSeed()) {
                all.add(added);
                base -= added.firstSeed();
            }
        }
        Scenario[] ranges = Scenario.values();
        for (int i = Scenario.RELOCATIONS.ordinal(); i >= 0; i--) {
            if (base >= ranges[i].firstSeed()) {
                all.add(ranges[i]);
                break;
            }
        }
        if (base >= Scenario.RICH_WRITES.firstSeed()) {
            all.add(Scenario.RICH_WRITES);
        }
        if (all.contains(Scenario.LOST_ROW)) {
            all.add(Scenario.MAJORITY_DAMAGE);
        }
        return new Scenarios(base, all);
    }

    /** Whether the scenarios were drawn. Those that would otherwise open the run then act among or after the others. */
    boolean areMixed() {
        return baseSeed >= FIRST_MIXED_SEED;
    }

    /** Whether the unsafe recovery is that of {@link ReturningMajority}, as in the upper half of its range. */
    boolean majorityReturns() {
        return has(Scenario.UNSAFE_RECOVERIES)
                && baseSeed >= FIRST_RETURNING_SEED
                && baseSeed < Scenario.ACLS.firstSeed();
    }

    boolean fillsDisks() {
        return has(Scenario.BLOBS) && baseSeed >= FIRST_FILLING_SEED && areAmong(Scenario.BLOBS);
    }

    boolean has(Scenario scenario) {
        return all.contains(scenario);
    }

    /** Whether the run has no scenario but these. */
    boolean areAmong(Scenario... allowed) {
        return List.of(allowed).containsAll(all);
    }
}
