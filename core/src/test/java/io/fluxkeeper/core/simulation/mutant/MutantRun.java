package io.fluxkeeper.core.simulation.mutant;

import io.fluxkeeper.core.simulation.SeedProbe;
import io.fluxkeeper.core.simulation.mutant.SeedSearch.Outcome;
import io.fluxkeeper.core.simulation.mutant.SeedSearch.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the simulation's mutants in this JVM, one on each processor. */
public final class MutantRun {
    static final String ZAB = "zab";
    static final String MULTI_PAXOS = "multi-paxos";

    private static final int SEEDS_MAX = 2_000;

    private MutantRun() {}

    static List<Mutant> mutantsOf(String simulation) {
        return simulation.equals(ZAB) ? Mutants.ALL : PaxosMutants.ALL;
    }

    /** @param progress receives each outcome as soon as it is known */
    public static List<Outcome> run(String consensus, SeedSearch search, Consumer<Outcome> progress)
            throws InterruptedException {
        String simulation = consensus.equals(ZAB) ? ZAB : MULTI_PAXOS;
        ExecutorService threads =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        try {
            List<Future<Outcome>> running = mutantsOf(simulation).stream()
                    .filter(mutant -> search.wants(simulation, mutant.name()))
                    .map(mutant -> threads.submit(() -> {
                        Outcome outcome = run(simulation, mutant.unmasked(), search);
                        progress.accept(outcome);
                        return outcome;
                    }))
                    .toList();
            List<Outcome> outcomes = new ArrayList<>();
            for (Future<Outcome> each : running) {
                outcomes.add(each.get());
            }
            return outcomes;
        } catch (ExecutionException e) {
            throw new AssertionError(e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    private static Outcome run(String simulation, Mutant mutant, SeedSearch search) {
        Target target = new Target(simulation, mutant.name(), mutant.checkers(), mutant.firstSeed(), SEEDS_MAX);
        BiFunction<String, Long, @Nullable String> mutated;
        try {
            mutated = MutantLoader.probe(mutant);
        } catch (IllegalStateException outdated) {
            // The run fails at its end, so that one outdated mutant does not hide the outcomes of the others.
            return new Outcome(target, null, String.valueOf(outdated.getMessage()));
        }
        return search.run(
                target, seed -> mutated.apply(simulation, seed), seed -> new SeedProbe().apply(simulation, seed));
    }
}
