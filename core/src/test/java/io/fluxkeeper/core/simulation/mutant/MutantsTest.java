package io.fluxkeeper.core.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the mutants still match the sources and the table of seeds. To check that the simulation catches them,
 * run {@code -Dsim.mutants=all}.
 */
class MutantsTest {
    @ParameterizedTest
    @ValueSource(strings = {MutantRun.ZAB, MutantRun.MULTI_PAXOS})
    void everyMutantMatchesTheCurrentSource(String simulation) {
        assertThat(MutantRun.mutantsOf(simulation)).hasSizeGreaterThanOrEqualTo(20);
        assertAll(MutantRun.mutantsOf(simulation).stream()
                .map(mutant -> () -> assertThat(MutantLoader.sources(mutant.unmasked()))
                        .as(mutant.name())
                        .isNotEmpty()));
    }

    @ParameterizedTest
    @ValueSource(strings = {MutantRun.ZAB, MutantRun.MULTI_PAXOS})
    void theTableOfSeedsHasOneRowForEachMutant(String simulation) {
        assertThat(SeedTable.RECORDED.mutantsOf(simulation))
                .as("the rows of mutant-seeds.txt")
                .doesNotHaveDuplicates()
                .containsExactlyInAnyOrderElementsOf(MutantRun.mutantsOf(simulation).stream()
                        .map(Mutant::name)
                        .toList());
    }

    @Test
    void staleMutantIsRejectedByName() {
        Mutant stale = Mutant.of("stale", "none", "Zxid", "no such words", "");
        assertThatThrownBy(() -> MutantLoader.sources(stale)).hasMessageContaining("mutant 'stale'");
    }

    @Test
    void ackBeforeFsyncIsCaughtByTheDurabilityChecker() throws InterruptedException {
        SeedSearch search = new SeedSearch(SeedTable.RECORDED, "ack before fsync", 5L, false);

        assertThat(MutantRun.run(MutantRun.ZAB, search, _ -> {}))
                .singleElement()
                .matches(SeedSearch.Outcome::isCaught);
    }
}
