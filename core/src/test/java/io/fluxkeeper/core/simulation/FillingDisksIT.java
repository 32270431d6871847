package io.fluxkeeper.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Dfilling.seeds=N} runs more seeds. */
@Tag("slow")
class FillingDisksIT {
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void thePastGivesWayBeforeAWriteIsRefused(String consensus) throws InterruptedException {
        long first = Scenario.BLOBS.firstSeed() + Scenarios.FIRST_FILLING_SEED;
        long seeds = Long.getLong("filling.seeds", 3);

        SimulationRun.Totals totals = new SimulationRun(consensus, false, each -> {}).run(first, first + seeds - 1);

        assertThat(totals.seeds()).isEqualTo(seeds);
    }
}
