package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.consensus.Algorithm;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@link RecipeScenarios}, half of the seeds with each algorithm; {@code -Dsimulated.seeds=N} for more. */
class SimulatedRecipesTest {
    private static final int SEEDS = Integer.getInteger("simulated.seeds", 20);

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.testing.simulated.RecipeScenarios#all")
    @Timeout(1_200)
    void keepsItsPromise(Simulation.Scenario scenario) {
        int half = (SEEDS + 1) / 2;
        Simulation.peers(3).seeds(half).run(scenario);
        Simulation.peers(3)
                .consensus(Algorithm.MULTI_PAXOS)
                .seeds(half + 1L, half)
                .run(scenario);
    }
}
