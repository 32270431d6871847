package io.fluxkeeper.core.simulation;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The scenarios of one run.
 *
 * @param baseSeed the seed of the run's random streams; adding blobs or recipes to a seed does not change it
 */
record Scenarios(long baseSeed, Set<Scenario> all) {
    Scenarios {
        all = Collections.unmodifiableSet(all);
    }

    static Scenarios of(long seed) {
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

    boolean has(Scenario scenario) {
        return all.contains(scenario);
    }

    /** Whether the run has no scenario but these. */
    boolean areAmong(Scenario... allowed) {
        return List.of(allowed).containsAll(all);
    }
}
