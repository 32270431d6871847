package io.fluxkeeper.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SteadyOverwritesIT {
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void filesStayBounded(String consensus) throws InterruptedException {
        long first = Scenario.BLOBS.firstSeed() + 1;
        long seed = LongStream.range(first, first + 1_000)
                .filter(each -> SteadyOverwrites.fits(new Simulation(consensus, each)))
                .findFirst()
                .orElseThrow();

        SimulationRun.Totals totals = new SimulationRun(consensus, false, each -> {}).run(seed, seed);

        assertThat(totals.seeds()).isOne();
    }
}
