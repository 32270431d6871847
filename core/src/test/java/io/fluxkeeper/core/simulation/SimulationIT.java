package io.fluxkeeper.core.simulation;

import static io.fluxkeeper.core.SealedTypes.kindsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.core.protocol.Operation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs whole ensembles under network, disk and process faults, and checks every reply to a client; see
 * {@code core/docs/internals/testing.md}.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("background")
class SimulationIT {
    private static final String CONSENSUS = "zab";

    @Test
    void invariantsHoldUnderZab() throws InterruptedException {
        new SimulationRun(CONSENSUS, false, totals -> {}).run(1, 300);
    }

    @Test
    void invariantsHoldUnderMultiPaxos() throws InterruptedException {
        new SimulationRun("multi-paxos", false, totals -> {}).run(1, 50);
    }

    /**
     * Rolling upgrades and downgrades, while the semantics version rises, settings change, and containers are created
     * and deleted.
     */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void invariantsHoldAcrossAnUpgrade(String consensus) throws InterruptedException {
        long containersDeleted = 0;
        // Only one run in ten lasts long enough after the upgrade to delete a container.
        for (long first = Scenario.UPGRADES.firstSeed() + 1;
                containersDeleted == 0 && first < Scenario.UPGRADES.firstSeed() + 150;
                first += 15) {
            containersDeleted = new SimulationRun(consensus, false, each -> {})
                    .run(first, first + 14)
                    .containersDeleted();
        }
        assertThat(containersDeleted).isPositive();
    }

    /** Peers are started with incomplete peer lists, or from an old backup. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void operatorMistakesLoseNoData(String consensus) throws InterruptedException {
        SimulationRun.Totals totals = new SimulationRun(consensus, false, each -> {})
                .run(Scenario.OPERATOR_MISTAKES.firstSeed() + 1, Scenario.OPERATOR_MISTAKES.firstSeed() + 30);
        assertThat(totals.memberSets()).isGreaterThan(totals.seeds());
        assertThat(totals.restored()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void unsafeRecoveryLosesNoMoreThanTheOperatorAccepts(String consensus) throws InterruptedException {
        SimulationRun.Totals totals = new SimulationRun(consensus, false, each -> {})
                .run(Scenario.UNSAFE_RECOVERIES.firstSeed() + 1, Scenario.UNSAFE_RECOVERIES.firstSeed() + 5);
        assertThat(totals.wentAlone()).isPositive();
    }

    /** ACLs change while clients read, and some znodes have a TTL. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void revokedAccessNeverExposesData(String consensus) throws InterruptedException {
        SimulationRun.Totals totals = new SimulationRun(consensus, false, each -> {})
                .run(Scenario.ACLS.firstSeed() + 1, Scenario.ACLS.firstSeed() + 15);
        assertThat(totals.denied()).isPositive();
        assertThat(totals.expired()).isPositive();
    }

    /** Clients create parents, delete subtrees and send conditional writes. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void invariantsHoldWithRichWrites(String consensus) throws InterruptedException {
        new SimulationRun(consensus, false, totals -> {})
                .run(Scenario.RICH_WRITES.firstSeed() + 1, Scenario.RICH_WRITES.firstSeed() + 12);
    }

    /** An operator removes and adds peers, and moves them. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void invariantsHoldDuringMembershipChanges(String consensus) throws InterruptedException {
        SimulationRun.Totals totals = new SimulationRun(consensus, false, each -> {})
                .run(Scenario.MEMBERSHIP_CHANGES.firstSeed() + 1, Scenario.MEMBERSHIP_CHANGES.firstSeed() + 12);
        assertThat(totals.memberSets()).isGreaterThan(2 * totals.seeds());
    }

    /** The state files and journals of a majority, or of all peers, are damaged at once. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void repairIsAutomaticWhileEachRowAndEntryHasAnIntactCopy(String consensus) throws InterruptedException {
        new SimulationRun(consensus, false, each -> {})
                .run(Scenario.MAJORITY_DAMAGE.firstSeed() + 1, Scenario.MAJORITY_DAMAGE.firstSeed() + 20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aRowWithoutAnIntactCopyIsLostOnlyIfTheOperatorAcceptsIt(String consensus) throws InterruptedException {
        SimulationRun.Totals totals = new SimulationRun(consensus, false, each -> {})
                .run(Scenario.LOST_ROW.firstSeed() + 1, Scenario.LOST_ROW.firstSeed() + 12);
        assertThat(totals.wentAlone()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void runningPeersReplaceTheirDamagedStateFiles(String consensus) throws InterruptedException {
        for (long first : List.of(
                Scenario.RUNNING_DAMAGE.firstSeed(),
                Scenario.BLOBS.firstSeed() + Scenario.RUNNING_DAMAGE.firstSeed())) {
            new SimulationRun(consensus, false, each -> {}).run(first + 1, first + 8);
        }
    }

    /** The quorum needs a snapshot from a peer whose undo log, change log or old blob is damaged. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aMajorityWithIntactCurrentDataServes(String consensus) throws InterruptedException {
        new SimulationRun(consensus, false, each -> {})
                .run(Scenario.DAMAGE_WITHOUT_QUORUM.firstSeed(), Scenario.DAMAGE_WITHOUT_QUORUM.firstSeed() + 5);
    }

    /** The ensemble is bootstrapped from a backup that some of its peers have. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void restoredBackupIsNeverLost(String consensus) throws InterruptedException {
        new SimulationRun(consensus, false, each -> {})
                .run(Scenario.RESTORES.firstSeed() + 1, Scenario.RESTORES.firstSeed() + 20);
    }

    /** An operator renumbers all peers, starts copies at other addresses, and leaves stale flags. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void conflictingFlagsAndMemberListNeverSplitTheEnsemble(String consensus) throws InterruptedException {
        new SimulationRun(consensus, false, each -> {})
                .run(Scenario.RELOCATIONS.firstSeed() + 1, Scenario.RELOCATIONS.firstSeed() + 12);
    }

    /** Repeats the other kinds of run with blobs, which are stored in the journal, read from it and compacted. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void largeValuesAreNeverLost(String consensus) throws InterruptedException {
        for (long kind = 0; kind <= Scenario.MEMBERSHIP_CHANGES.firstSeed(); kind += Scenario.UPGRADES.firstSeed()) {
            long first = Scenario.BLOBS.firstSeed() + kind + 1;
            new SimulationRun(consensus, false, each -> {}).run(first, first + 3);
        }
    }

    /** Repeats other kinds of run with locks, queues, counters, purges, reads of the past and read-only connections. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void invariantsHoldWithRecipes(String consensus) throws InterruptedException {
        for (long kind : List.of(
                Scenario.UPGRADES.firstSeed(),
                Scenario.DAMAGE_WITHOUT_QUORUM.firstSeed(),
                Scenario.MEMBERSHIP_CHANGES.firstSeed(),
                Scenario.RESTORES.firstSeed(),
                Scenario.BLOBS.firstSeed() + Scenario.RUNNING_DAMAGE.firstSeed())) {
            long first = Scenario.RECIPES.firstSeed() + kind + 1;
            new SimulationRun(consensus, false, each -> {}).run(first, first + 1);
        }
    }

    @Test
    void readOnlyConnectionSeesARestoredBackupBeforeTheFirstTransaction() {
        new Simulation(CONSENSUS, Scenario.RECIPES.firstSeed() + Scenario.RESTORES.firstSeed() + 14).run();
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

    /** Links stall or trickle in one direction while the clients only send heartbeats. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aConfirmedLeaseIsNeverCutShort(String consensus) throws InterruptedException {
        new SimulationRun(consensus, false, each -> {})
                .run(Scenario.STALLED_LINKS.firstSeed(), Scenario.STALLED_LINKS.firstSeed() + 5);
    }

    /** After the faults, some links stay down. */
    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void writesCommitWheneverOneVoterReachesAQuorum(String consensus) throws InterruptedException {
        new SimulationRun(consensus, false, each -> {})
                .run(Scenario.LASTING_PARTITIONS.firstSeed(), Scenario.LASTING_PARTITIONS.firstSeed() + 30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void twoRunsOfASeedAreTheSame(String consensus) throws InterruptedException {
        new SimulationRun(consensus, true, totals -> {}).run(301, 320);
    }

    /** Regression seeds: each exposed a bug in the product or in the simulation. */
    @ParameterizedTest
    @CsvSource({
        "zab, 636",
        "zab, 1016",
        "zab, 1232",
        "zab, 4292",
        "zab, 5388",
        "zab, 3000060",
        "zab, 3000239",
        "zab, 3500002",
        "zab, 6004672",
        "zab, 8000176",
        "zab, 17000921",
        "zab, 21000298",
        "multi-paxos, 1136",
        "multi-paxos, 1304",
        "multi-paxos, 1471",
        "multi-paxos, 5400",
        "multi-paxos, 3000658",
        "multi-paxos, 3000989",
        "multi-paxos, 3500002",
        "multi-paxos, 6002446",
        "multi-paxos, 6005641",
        "multi-paxos, 7000083",
        "multi-paxos, 7500430",
        "multi-paxos, 7501000",
        "multi-paxos, 13000148",
        "multi-paxos, 13000320",
        "multi-paxos, 13000359",
        "multi-paxos, 15500204",
        "multi-paxos, 28000227"
    })
    void regressionSeedsPass(String consensus, long seed) throws InterruptedException {
        new SimulationRun(consensus, false, totals -> {}).run(seed, seed);
    }

    @Test
    void separateProcessProducesTheSameDigests() throws Exception {
        ChildProcess.Result other = Launcher.java()
                .main(Digests.class, CONSENSUS, 1, 10)
                .separateErrors()
                .run();

        assertThat(other.output()).as(other.errors()).isEqualTo(Digests.of(CONSENSUS, 1, 10));
    }
}
