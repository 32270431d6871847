package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.core.consensus.Algorithm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

/** Runs {@link RecipeScenarios}, half of the seeds with each algorithm; {@code -Dsimulated.seeds=N} for more. */
@Tag("slow")
class SimulatedRecipesTest {
    private static final int SEEDS = Integer.getInteger("simulated.seeds", 8);

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.testing.simulated.RecipeScenarios#all")
    void recipeKeepsItsGuaranteesUnderBothAlgorithms(Simulation.Scenario scenario) {
        int half = (SEEDS + 1) / 2;
        Simulation.peers(3).seeds(half).run(scenario);
        Simulation.peers(3)
                .consensus(Algorithm.MULTI_PAXOS)
                .seeds(half + 1L, half)
                .run(scenario);
    }

    /** With some seeds, the pause begins while the worker's assignment is in flight. */
    @Test
    void aWorkerThatWakesUpWithoutItsSessionBeginsNoPartition() {
        Partitions partitions = Partitions.of("/parts", 2);
        Simulation.peers(1).seeds(30).run(ensemble -> {
            ensemble.start("assigner", client -> partitions.work(client, Worker.named("a"), part -> Mono.never()));
            ensemble.runFor(Duration.ofSeconds(1));
            List<Duration> leases = new ArrayList<>();
            SimulatedProcess sleeper = ensemble.start(
                    "sleeper",
                    client -> partitions.work(client, Worker.named("b"), part -> {
                        leases.add(client.leaseLeft());
                        return Mono.never();
                    }));
            ensemble.runFor(Duration.ofMillis(ensemble.random().nextInt(60)));
            sleeper.pause(Duration.ofSeconds(3));
            ensemble.runUntil(() -> !leases.isEmpty());
            assertThat(leases.get(0)).isPositive();
        });
    }
}
