package io.fluxkeeper.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScenariosTest {
    private static final List<Scenarios> MIXED = LongStream.range(0, 1_000)
            .mapToObj(i -> Scenarios.of(Scenarios.FIRST_MIXED_SEED + i))
            .toList();

    @Test
    void exactlyTheIncompatiblePairsAreMissingFromAThousandSeeds() {
        Set<Set<Scenario>> missing = pairsOf(EnumSet.allOf(Scenario.class));
        MIXED.forEach(run -> missing.removeAll(pairsOf(run.all())));

        assertThat(missing).isEqualTo(Scenarios.INCOMPATIBLE.keySet());
    }

    @Test
    void aMixedRunHasTwoOrThreeScenariosBesideItsWorkloads() {
        assertThat(MIXED.stream()
                        .map(run -> run.all().stream()
                                .filter(each -> !Scenarios.WORKLOADS.contains(each))
                                .count()))
                .containsOnly(2L, 3L);
    }

    /** The mutants and their recorded seeds depend on these. */
    @ParameterizedTest
    @CsvSource({
        "399999, 399999, ''",
        "400000, 400000, STALLED_LINKS",
        "4999999, 4999999, ACLS",
        "5750000, 5750000, RICH_WRITES DAMAGE_WITHOUT_QUORUM",
        "7500000, 7500000, RICH_WRITES MAJORITY_DAMAGE LOST_ROW",
        "13000001, 3000001, UNSAFE_RECOVERIES BLOBS",
        "21000001, 1000001, UPGRADES RECIPES",
        "39999999, 9999999, RICH_WRITES RELOCATIONS BLOBS RECIPES"
    })
    void theOtherRangesHaveFixedScenarios(long seed, long baseSeed, String names) {
        Scenarios scenarios = Scenarios.of(seed);

        assertThat(scenarios.baseSeed()).isEqualTo(baseSeed);
        assertThat(String.join(" ", scenarios.all().stream().map(Scenario::name).toList()))
                .isEqualTo(names);
    }

    private static Set<Set<Scenario>> pairsOf(Set<Scenario> scenarios) {
        Set<Set<Scenario>> pairs = new HashSet<>();
        for (Scenario first : scenarios) {
            scenarios.stream().filter(second -> second != first).forEach(second -> pairs.add(Set.of(first, second)));
        }
        return pairs;
    }
}
