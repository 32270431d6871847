package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.client.connection.SimulatedHost;
import io.fluxkeeper.client.support.RandomSource;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Algorithm;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Runs a scenario against real peers and clients in the calling thread, with virtual time, once for each seed. The seed
 * decides all delays and faults, so a run that fails can be replayed. Immutable; simulations may run in parallel.
 *
 * <pre>{@code
 * Simulation.peers(3).seeds(1_000).run(ensemble -> {
 *     FluxkeeperClient client = ensemble.client();
 *     ensemble.killLeader();
 *     assertEquals(1, ensemble.await(Counter.of("/visits").add(client, 1)));
 * });
 * }</pre>
 */
public final class Simulation {
    /** The system property that restricts every simulation to a single seed. */
    public static final String SEED_PROPERTY = "fluxkeeper.seed";

    private static final int PEERS_MAX = 9;
    private static final int SEEDS_DEFAULT = 100;

    private final int peerCount;
    private final Algorithm consensus;
    private final long firstSeed;
    private final int seedCount;
    private final int semanticsVersion;

    /** A test. It runs once per seed, so it must create all of its state itself. */
    @FunctionalInterface
    public interface Scenario {
        void run(SimulatedEnsemble ensemble) throws Exception;
    }

    /** The result of one run; {@code failure} is null if the run passed. */
    record Outcome(Timeline timeline, @Nullable Throwable failure) {}

    private Simulation(int peerCount, Algorithm consensus, long firstSeed, int seedCount, int semanticsVersion) {
        this.peerCount = peerCount;
        this.consensus = consensus;
        this.firstSeed = firstSeed;
        this.seedCount = seedCount;
        this.semanticsVersion = semanticsVersion;
    }

    /**
     * Creates a simulation that uses Zab and the seeds 1 to 100.
     *
     * @param count the number of peers; use 3 for an ensemble that survives the loss of its leader
     */
    public static Simulation peers(int count) {
        if (count < 1 || count > PEERS_MAX) {
            throw new IllegalArgumentException("a simulation must have 1 to " + PEERS_MAX + " peers, not " + count);
        }
        return new Simulation(count, Algorithm.ZAB, 1, SEEDS_DEFAULT, SemanticsVersion.known());
    }

    public Simulation consensus(Algorithm algorithm) {
        return new Simulation(peerCount, algorithm, firstSeed, seedCount, semanticsVersion);
    }

    /** Uses peers that support no semantics version above this one. */
    Simulation semanticsVersion(int version) {
        return new Simulation(peerCount, consensus, firstSeed, seedCount, version);
    }

    /** Uses the seeds 1 to {@code count}. */
    public Simulation seeds(int count) {
        return seeds(1, count);
    }

    /** Uses {@code count} consecutive seeds, starting at {@code first}. */
    public Simulation seeds(long first, int count) {
        if (count < 1) {
            throw new IllegalArgumentException("a simulation must have at least 1 seed, not " + count);
        }
        return new Simulation(peerCount, consensus, first, count, semanticsVersion);
    }

    /** Uses only this seed. */
    public Simulation seed(long seed) {
        return seeds(seed, 1);
    }

    /**
     * Runs the scenario with a new ensemble for each seed. The first failing seed is run a second time, to check that
     * it is reproducible.
     *
     * @throws AssertionError with the failing seed and its history, and the failure as its cause
     */
    public void run(Scenario scenario) {
        if (SimulatedHost.isInUse()) {
            throw new IllegalStateException("a simulation cannot run inside another one");
        }
        Simulation chosen = withSeedOf(System.getProperty(SEED_PROPERTY));
        for (int i = 0; i < chosen.seedCount; i++) {
            long seed = chosen.firstSeed + i;
            Outcome outcome = runOnce(seed, scenario);
            if (outcome.failure() != null) {
                throw new AssertionError(report(seed, outcome, scenario), outcome.failure());
            }
        }
    }

    private Simulation withSeedOf(@Nullable String property) {
        try {
            return property == null ? this : seed(Long.parseLong(property.strip()));
        } catch (NumberFormatException wrong) {
            throw new IllegalArgumentException(
                    "-D" + SEED_PROPERTY + " must be a whole number, not \"" + property + "\"", wrong);
        }
    }

    Outcome runOnce(long seed, Scenario scenario) {
        World world = World.of(seed);
        Timeline timeline = world.timeline();
        Peers peers = new Peers(world, peerCount, consensus, semanticsVersion);
        Disposable overrides = Disposables.composite(
                VirtualSchedulers.use(timeline),
                RandomSource.use(world.random().split()),
                SimulatedHost.use(() -> new ClientHost(world, peers)));
        try {
            world.runUntil("the peers to serve", peers::allServe);
            scenario.run(new SimulatedEnsemble(seed, world, peers));
            timeline.requireNoFailure();
            return new Outcome(timeline, null);
        } catch (Exception | AssertionError failure) {
            return new Outcome(timeline, failure);
        } finally {
            timeline.end();
            overrides.dispose();
        }
    }

    private String report(long seed, Outcome failed, Scenario scenario) {
        String what = String.valueOf(failed.failure());
        List<String> lines = new ArrayList<>();
        lines.add("seed " + seed + " fails; replay it with -D" + SEED_PROPERTY + "=" + seed);
        lines.add(what);
        if (what.contains("blocking, which is not supported")) {
            lines.add("A simulation has one thread: use ensemble.await(mono) in place of block().");
        }
        if (!Thread.currentThread().isInterrupted() && !isSame(failed, runOnce(seed, scenario))) {
            lines.add("A second run with this seed behaved differently. Look for state shared between runs, the system"
                    + " clock, other threads, unseeded random numbers, or Retry.backoff without jitter(0).");
        }
        lines.addAll(failed.timeline().history());
        return String.join("\n", lines);
    }

    private static boolean isSame(Outcome failed, Outcome again) {
        return again.failure() != null
                && again.timeline().fingerprint() == failed.timeline().fingerprint();
    }
}
