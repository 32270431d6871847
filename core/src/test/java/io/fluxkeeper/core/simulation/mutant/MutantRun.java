package io.fluxkeeper.core.simulation.mutant;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Looks for the first seed that catches each mutant. */
public final class MutantRun {
    /** @param seed the seed that caught the mutant; 0 if none did */
    public record Outcome(Mutant mutant, long seed, String checker, String sentence) {
        public boolean isCaught() {
            return mutant.checkers().contains(checker);
        }

        /** A row of the table that the run prints. */
        @Override
        public String toString() {
            return "| " + mutant.name() + " | " + (seed == 0 ? "not caught" : checker) + " | " + seed + " |";
        }
    }

    private MutantRun() {}

    /**
     * @param wanted {@code all}, or name fragments separated by {@code ;}
     * @param progress receives each outcome immediately
     */
    public static List<Outcome> run(String consensus, String wanted, long seeds, Consumer<Outcome> progress)
            throws InterruptedException {
        ExecutorService threads =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        try {
            List<Future<List<Outcome>>> running = new ArrayList<>();
            for (Mutant mutant : consensus.equals("zab") ? Mutants.ALL : PaxosMutants.ALL) {
                if (wanted.equals("all") || Stream.of(wanted.split(";")).anyMatch(mutant.name()::contains)) {
                    running.add(threads.submit(() -> runAlsoUnmasked(consensus, mutant, seeds)));
                }
            }
            List<Outcome> outcomes = new ArrayList<>();
            for (Future<List<Outcome>> each : running) {
                each.get().forEach(progress);
                outcomes.addAll(each.get());
            }
            return outcomes;
        } catch (ExecutionException e) {
            throw new AssertionError(e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    /** If the replica's own checks catch a mutant, reruns it without them: an external checker must catch it too. */
    private static List<Outcome> runAlsoUnmasked(String consensus, Mutant mutant, long seeds) {
        Outcome outcome = run(consensus, mutant, seeds);
        return outcome.checker().equals(Mutant.REPLICA)
                ? List.of(outcome, run(consensus, mutant.withoutInvariants(), seeds))
                : List.of(outcome);
    }

    /** Runs seeds until one of the mutant's checkers reports it. Another checker may see a side effect at an earlier seed. */
    static Outcome run(String consensus, Mutant mutant, long seeds) {
        BiFunction<String, Long, @Nullable String> probe = MutantLoader.probe(mutant);
        Outcome outcome = new Outcome(mutant, 0, "", "");
        for (long seed = mutant.firstSeed(); seed < mutant.firstSeed() + seeds && !outcome.isCaught(); seed++) {
            String caught = probe.apply(consensus, seed);
            if (caught != null) {
                int end = caught.indexOf('\n');
                outcome = new Outcome(mutant, seed, caught.substring(0, end), caught.substring(end + 1));
            }
        }
        return outcome;
    }
}
