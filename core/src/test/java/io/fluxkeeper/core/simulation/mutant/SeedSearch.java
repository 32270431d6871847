package io.fluxkeeper.core.simulation.mutant;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a seed that catches a mutant: one of the mutant's checks fails, whereas the seed passes without the mutant. The
 * recorded seed is tried first. A change to the code can shift any seed's schedule, so a search follows if it misses.
 *
 * @param wanted {@code all}, {@code missing} for the mutants without a seed, or parts of names separated by {@code ;}
 * @param seedsMax replaces the length of each mutant's search; null to keep it
 * @param rewrite whether to enter each outcome in the table as soon as it is known
 */
public record SeedSearch(
        SeedTable table, String wanted, @Nullable Long seedsMax, boolean rewrite) {

    /** @param checks the checks of which one must fail */
    public record Target(String simulation, String mutant, List<String> checks, long firstSeed, long seeds) {}

    /** @param seed null if the mutant was not caught */
    public record Outcome(Target target, @Nullable Long seed, String remark) {
        public boolean isCaught() {
            return seed != null;
        }

        @Override
        public String toString() {
            return target.simulation() + " | " + Objects.toString(seed, "?") + " | " + target.mutant() + " | " + remark;
        }
    }

    /** Reads {@code -Dsim.mutants}, {@code -Dsim.seeds} and {@code -Dmutants.rewrite}. */
    public static SeedSearch fromProperties() {
        return new SeedSearch(
                SeedTable.RECORDED,
                System.getProperty("sim.mutants", "all"),
                Long.getLong("sim.seeds"),
                Boolean.getBoolean("mutants.rewrite"));
    }

    public boolean wants(String simulation, String mutant) {
        return switch (wanted) {
            case "all" -> true;
            case "missing" -> table.seedOf(simulation, mutant) == null;
            default -> Stream.of(wanted.split(";", -1)).anyMatch(mutant::contains);
        };
    }

    /**
     * @param mutated runs a seed with the mutant, and returns the name of the check that fails, or null
     * @param original the same without the mutant
     */
    public Outcome run(Target target, LongFunction<@Nullable String> mutated, LongFunction<@Nullable String> original) {
        Outcome outcome = search(target, mutated, original);
        if (rewrite) {
            table.put(target.simulation(), target.mutant(), outcome.seed());
        }
        return outcome;
    }

    private Outcome search(
            Target target, LongFunction<@Nullable String> mutated, LongFunction<@Nullable String> original) {
        Long recorded = table.seedOf(target.simulation(), target.mutant());
        long count = Objects.requireNonNullElse(seedsMax, target.seeds());
        long[] seeds = LongStream.concat(
                        Stream.ofNullable(recorded).mapToLong(Long::longValue),
                        LongStream.range(target.firstSeed(), target.firstSeed() + count))
                .distinct()
                .toArray();
        // Another check may notice a side effect of the bug, which does not show that the mutant's own checks work.
        Map<String, Long> otherChecks = new TreeMap<>();
        for (long seed : seeds) {
            String failed = mutated.apply(seed);
            if (failed != null && target.checks().contains(failed)) {
                String anyway = original.apply(seed);
                return anyway == null
                        ? new Outcome(target, seed, failed + (Objects.equals(recorded, seed) ? "" : " (new seed)"))
                        : new Outcome(target, null, "seed " + seed + " also fails without the mutant: " + anyway);
            } else if (failed != null) {
                otherChecks.putIfAbsent(failed, seed);
            }
        }
        String others = otherChecks.isEmpty() ? "" : "; other checks that fail, with a seed: " + otherChecks;
        return new Outcome(target, null, "not caught by " + seeds.length + " seeds" + others);
    }
}
