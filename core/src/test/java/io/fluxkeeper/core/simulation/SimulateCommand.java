package io.fluxkeeper.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.fluxkeeper.core.simulation.SimulationRun.Totals;
import io.fluxkeeper.core.simulation.mutant.MutantRun;
import io.fluxkeeper.core.simulation.mutant.SeedSearch;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The entry point of {@code mvn -q -B -pl core -am verify -Psimulate}. {@code -Dsim.seeds=N} runs N seeds, starting at
 * 1 or at each number of {@code -Dsim.from=A,B}. {@code -Dsim.seed=N} runs one seed and prints its trace.
 * {@code -Dsim.mutants} runs the mutants that {@link SeedSearch} selects. {@code -Dsim.consensus} selects the algorithm:
 * Zab by default, {@code paxos} for Multi-Paxos.
 */
class SimulateCommand {
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PrintStream out = System.out;
    private final String consensus = System.getProperty("sim.consensus", "zab");
    private long toldAtNanos = System.nanoTime();

    @Test
    void simulate() throws InterruptedException {
        Long seed = Long.getLong("sim.seed");
        if (System.getProperty("sim.mutants") != null) {
            mutants();
        } else if (seed != null) {
            out.println(new Simulation(consensus, seed, true, out::println).run());
        } else {
            assertAll(Stream.of(System.getProperty("sim.from", "1").split(",", -1))
                    .map(from -> () -> seeds(Long.parseLong(from))));
        }
    }

    private void seeds(long from) throws InterruptedException {
        Totals totals;
        try {
            totals = new SimulationRun(consensus, false, this::progress)
                    .run(from, from + Long.getLong("sim.seeds", 2_000) - 1);
        } catch (AssertionError failed) {
            // The full report follows only after the last range, which may be an hour later.
            String.valueOf(failed.getMessage()).lines().limit(2).forEach(line -> out.println("violation: " + line));
            throw failed;
        }
        out.println("damaged disks: " + totals.damages() + ", all healed");
        out.println("simulation: consensus=" + consensus + " from=" + from + " seeds=" + totals.seeds()
                + " steps=" + totals.steps() + " crashes=" + totals.crashes() + " partitions=" + totals.partitions()
                + " memberSets=" + totals.memberSets() + " restored=" + totals.restored()
                + " wentAlone=" + totals.wentAlone() + " denied=" + totals.denied()
                + " expired=" + totals.expired() + " violations=0");
    }

    private void progress(Totals totals) {
        if (System.nanoTime() - toldAtNanos > PROGRESS_NANOS) {
            toldAtNanos = System.nanoTime();
            out.println(totals.seeds() + " seeds, " + totals.damages().total() + " damaged disks, no violation");
        }
    }

    private void mutants() throws InterruptedException {
        List<SeedSearch.Outcome> outcomes = MutantRun.run(consensus, SeedSearch.fromProperties(), out::println);
        long caught = outcomes.stream().filter(SeedSearch.Outcome::isCaught).count();
        out.println("mutants: caught=" + caught + " of " + outcomes.size());
        assertThat(outcomes).allMatch(SeedSearch.Outcome::isCaught);
    }
}
