package io.fluxkeeper.core.simulation;

import static io.fluxkeeper.core.SealedTypes.kindsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.simulation.Simulation.Result;
import io.fluxkeeper.core.simulation.SimulationRun.Totals;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs whole ensembles under network, disk and process faults, and checks every reply to a client; see
 * {@code core/docs/internals/testing.md}.
 */
@Tag("slow")
class SimulationIT {
    private static final String CONSENSUS = "zab";

    /** The totals show that each scenario has had its effect under each algorithm. */
    @ParameterizedTest
    @CsvSource({"zab, 40000000", "multi-paxos, 40000150"})
    void invariantsHoldWhenScenariosMeet(String consensus, long first) throws InterruptedException {
        List<Result> results = new SimulationRun(consensus, false, each -> {}).results(first, first + 139);

        assertThat(Scenario.values())
                .allMatch(scenario -> totalsOf(results, scenario).seeds() > 0);
        assertThat(totalsOf(results, Scenario.UPGRADES).containersDeleted()).isPositive();
        Totals mistakes = totalsOf(results, Scenario.OPERATOR_MISTAKES, Scenario.MEMBERSHIP_CHANGES);
        assertThat(mistakes.memberSets()).isGreaterThan(mistakes.seeds());
        assertThat(mistakes.restored()).isPositive();
        Totals changes = totalsOf(results, Scenario.MEMBERSHIP_CHANGES, Scenario.OPERATOR_MISTAKES);
        assertThat(changes.memberSets()).isGreaterThan(2 * changes.seeds());
        Totals acls = totalsOf(results, Scenario.ACLS);
        assertThat(acls.denied()).isPositive();
        assertThat(acls.expired()).isPositive();
        assertThat(totalsOf(results, Scenario.UNSAFE_RECOVERIES, Scenario.LOST_ROW)
                        .wentAlone())
                .isPositive();
        assertThat(totalsOf(results, Scenario.LOST_ROW, Scenario.UNSAFE_RECOVERIES)
                        .wentAlone())
                .isPositive();
    }

    /** @param without other scenarios that could have the same effect */
    private static Totals totalsOf(List<Result> results, Scenario with, Scenario... without) {
        return Totals.of(results.stream()
                .filter(result -> Scenarios.of(result.seed()).has(with))
                .filter(result -> Stream.of(without).noneMatch(Scenarios.of(result.seed())::has))
                .toList());
    }

    /** No mixed seed has this scenario. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void invariantsHoldWhenALostMajorityReturns(String consensus) throws InterruptedException {
        Totals totals = new SimulationRun(consensus, false, _ -> {})
                .run(Scenarios.FIRST_RETURNING_SEED, Scenarios.FIRST_RETURNING_SEED + 2);

        assertThat(totals.wentAlone()).isPositive();
    }

    @Test
    void everyKindOfOperationSucceedsInSomeRun() {
        Set<Class<?>> missing = kindsOf(Operation.class).collect(Collectors.toCollection(HashSet::new));
        for (int run = 1; run <= 50 && !missing.isEmpty(); run++) {
            Simulation simulation =
                    new Simulation(CONSENSUS, Scenario.RECIPES.firstSeed() + Scenario.RICH_WRITES.firstSeed() + run);
            simulation.run();
            missing.removeAll(simulation.model().succeededOperations());
        }

        assertThat(missing).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"zab, 40000140", "multi-paxos, 40000290"})
    void twoRunsOfASeedAreTheSame(String consensus, long first) throws InterruptedException {
        new SimulationRun(consensus, true, totals -> {}).run(first, first + 3);
    }

    @Test
    void separateProcessProducesTheSameDigests() throws Exception {
        ChildProcess.Result other = Launcher.java()
                .main(Digests.class, CONSENSUS, 1, 4)
                .separateErrors()
                .run();

        assertThat(other.output()).as(other.errors()).isEqualTo(Digests.of(CONSENSUS, 1, 4));
    }
}
