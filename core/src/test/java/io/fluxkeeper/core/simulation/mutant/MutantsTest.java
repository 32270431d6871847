package io.fluxkeeper.core.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import org.junit.jupiter.api.Test;

/**
 * Checks that the mutants still match the sources. To check that the simulation catches them, run
 * {@code -Dsim.mutants=all}.
 */
class MutantsTest {
    @Test
    void everyMutantMatchesTheCurrentSource() {
        assertThat(Mutants.ALL).hasSizeGreaterThanOrEqualTo(20);
        assertAll(Mutants.ALL.stream()
                .map(mutant -> () -> assertThat(MutantLoader.sources(mutant))
                        .as(mutant.name())
                        .isNotEmpty()));
        assertThat(PaxosMutants.ALL).hasSizeGreaterThanOrEqualTo(20);
        assertAll(PaxosMutants.ALL.stream()
                .map(mutant -> () -> assertThat(MutantLoader.sources(mutant))
                        .as(mutant.name())
                        .isNotEmpty()));
    }

    @Test
    void staleMutantIsRejectedByName() {
        Mutant stale = Mutant.of("stale", "none", "Zxid", "no such words", "");
        assertThatThrownBy(() -> MutantLoader.sources(stale)).hasMessageContaining("mutant 'stale'");
    }

    @Test
    void ackBeforeFsyncIsCaughtByTheDurabilityChecker() {
        Mutant mutant = Mutants.ALL.get(0);
        MutantRun.Outcome outcome = MutantRun.run("zab", mutant, 5);
        assertThat(outcome.isCaught()).as(outcome.toString()).isTrue();
    }
}
