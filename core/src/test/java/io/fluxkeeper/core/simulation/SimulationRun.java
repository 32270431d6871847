package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.simulation.Simulation.Result;
import io.fluxkeeper.core.simulation.check.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Runs many seeds, each on a single thread, and sums up the results. */
final class SimulationRun {
    private static final int TRACE_LINES = 200;

    private final String consensus;
    private final boolean twice;
    private final Consumer<Totals> progress;

    /** Totals over all runs so far. */
    record Totals(
            long seeds,
            long ticks,
            long steps,
            long crashes,
            long partitions,
            DamageTally damages,
            long containersDeleted,
            long memberSets,
            long restored,
            long wentAlone,
            long denied,
            long expired) {
        private static final Totals NONE = new Totals(0, 0, 0, 0, 0, DamageTally.NONE, 0, 0, 0, 0, 0, 0);

        static Totals of(List<Result> results) {
            Totals totals = NONE;
            for (Result result : results) {
                totals = totals.plus(result);
            }
            return totals;
        }

        private Totals plus(Result result) {
            return new Totals(
                    seeds + 1,
                    ticks + result.ticks(),
                    steps + result.steps(),
                    crashes + result.crashes(),
                    partitions + result.partitions(),
                    damages.plus(result.damages()),
                    containersDeleted + result.containersDeleted(),
                    memberSets + result.memberSets(),
                    restored + result.restored(),
                    wentAlone + (result.wentAlone() ? 1 : 0),
                    denied + result.denied(),
                    expired + result.expired());
        }
    }

    /**
     * @param twice whether to run each seed twice and require identical results
     * @param progress called after each seed
     */
    SimulationRun(String consensus, boolean twice, Consumer<Totals> progress) {
        this.consensus = consensus;
        this.twice = twice;
        this.progress = progress;
    }

    /** @throws AssertionError with a report, for the first seed that violates an invariant */
    Totals run(long from, long to) throws InterruptedException {
        return Totals.of(results(from, to));
    }

    /** Like {@link #run(long, long)}, but returns the result of each seed. */
    List<Result> results(long from, long to) throws InterruptedException {
        ExecutorService threads =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        try {
            List<Future<Result>> results = new ArrayList<>();
            for (long seed = from; seed <= to; seed++) {
                long each = seed;
                results.add(threads.submit(() -> run(each)));
            }
            List<Result> done = new ArrayList<>();
            Totals totals = Totals.NONE;
            for (Future<Result> result : results) {
                done.add(result.get());
                totals = totals.plus(result.get());
                progress.accept(totals);
            }
            return done;
        } catch (ExecutionException e) {
            throw new AssertionError(e.getCause().getMessage(), e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    private Result run(long seed) {
        Result first = once(seed);
        if (twice && !first.equals(once(seed))) {
            throw new AssertionError("two runs of seed " + seed + " differ");
        }
        return first;
    }

    private Result once(long seed) {
        try {
            return new Simulation(consensus, seed).run();
        } catch (Violation violation) {
            throw new AssertionError(report(consensus, seed, violation), violation);
        }
    }

    /** Describes a violation and how to reproduce it. */
    private static String report(String consensus, long seed, Violation violation) {
        ArrayDeque<String> last = new ArrayDeque<>();
        Simulation again = new Simulation(consensus, seed, true, line -> {
            last.add(line);
            if (last.size() > TRACE_LINES) {
                last.poll();
            }
        });
        String second = "";
        try {
            second = "\na second run of it found nothing: " + again.run();
        } catch (Violation same) {
            if (!same.checker().equals(violation.checker())) {
                second = "\na second run of it found " + same.getMessage();
            }
        }
        return "seed " + seed + " with " + again.scenarios().all() + " and " + again.options() + "\n"
                + violation.getMessage() + second
                + "\nreplay: mvn -q -B -pl core -am verify -Psimulate -Dsim.consensus=" + consensus + " -Dsim.seed="
                + seed
                + "\n" + String.join("\n", last);
    }
}
