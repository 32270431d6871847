package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.SourceMutant.CLIENT;
import static io.fluxkeeper.testing.simulated.SourceMutant.CORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.simulation.mutant.SeedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that each check of {@link RecipeChaos} can fail, by running it with a deliberate bug in the service or the client. */
class RecipeMutantsTest {
    private static final int SEEDS_MAX = 40;

    static Stream<SourceMutant> mutants() {
        return Stream.of(
                new SourceMutant(
                        "a writer does not wait for readers",
                        OwnerChecks.TWO_OWNERS,
                        CORE + "tree/LockIndex",
                        "lock.kind() != LockKind.SHARED",
                        "false"),
                new SourceMutant(
                        "a leaving consumer releases claims that are in use",
                        OwnerChecks.TWO_OWNERS,
                        CORE + "tree/QueuePlan",
                        "!kept.contains(claim)",
                        "true"),
                new SourceMutant(
                        "a recipe does not wait for a blocking call",
                        OwnerChecks.TWO_OWNERS,
                        CLIENT + "support/RunningWork",
                        "holdForRunningCode(false);",
                        ""),
                new SourceMutant(
                        "a shutdown closes the session under running work",
                        OwnerChecks.TWO_OWNERS,
                        CLIENT + "support/Shutdown",
                        "return keep(holders, stopped);",
                        "return stopped;"),
                new SourceMutant(
                        "a claim's fence ignores its token",
                        OwnerChecks.STALE_FENCE,
                        CORE + "tree/RecipePlan",
                        "czxid != held.token().value()",
                        "czxid == 0"),
                new SourceMutant(
                        "cancelled work removes its element",
                        RecipeChaos.NOTHING_LOST,
                        CORE + "tree/QueuePlan",
                        "case RELEASE -> {}",
                        "case RELEASE -> { if (finish.target().equals(\"/queue\")) steps.delete(queue.ready(), finish.element()); }"),
                new SourceMutant(
                        "an expired session leaves its lock paths",
                        RecipeChaos.NOTHING_LEFT,
                        CORE + "tree/TreePlan",
                        "pruneAbove(path);",
                        ""),
                new SourceMutant(
                        "a resumed consumer misses the claims that were in flight",
                        RecipeChaos.NO_IDLE_WORKER,
                        CORE + "replica/recipe/ConsumerStream",
                        "undelivered.removeAll(new HashSet<>(received));",
                        "undelivered.clear();"),
                new SourceMutant(
                        "a cancelled waiter keeps its place",
                        RecipeChaos.NO_IDLE_WORKER,
                        CLIENT + "recipe/lock/Acquisition",
                        "OwnZnodes.inBackground(left.attempt.release());",
                        ""));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void theMutantStillApplies(SourceMutant mutant) throws IOException {
        mutant.requireApplies();
    }

    @Test
    void theTableOfSeedsHasOneRowForEachMutant() {
        assertThat(SeedTable.RECORDED.mutantsOf(RecipeChaos.class.getSimpleName()))
                .as("the rows of mutant-seeds.txt")
                .containsExactlyInAnyOrderElementsOf(
                        mutants().map(SourceMutant::bug).toList());
    }

    static Stream<SourceMutant> wanted() {
        return mutants().filter(mutant -> mutant.isWantedIn(RecipeChaos.class));
    }

    @Tag("long")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("wanted")
    void theSimulationNoticesTheBug(SourceMutant mutant, @TempDir Path classes) throws IOException {
        mutant.requireCaught(classes, RecipeChaos.class, SEEDS_MAX);
    }
}
