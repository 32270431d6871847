package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.SourceMutant.CLIENT;
import static io.fluxkeeper.testing.simulated.SourceMutant.CORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.simulation.mutant.SeedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that each check of {@link ClientChaos} can fail. */
class ClientMutantsTest {

    private static final int SEEDS_MAX = 100;

    static Stream<SourceMutant> mutants() {
        return Stream.of(
                new SourceMutant(
                        "a watcher stays at a peer without a quorum",
                        WatchCheck.CURRENT,
                        List.of(
                                new SourceMutant.Edit(
                                        CORE + "replica/session/StallEvictor",
                                        "context.mayRead()",
                                        "!context.status.stalled()"),
                                new SourceMutant.Edit(CLIENT + "session/ClientSession", "lagProbe.schedule();", ""))),
                new SourceMutant(
                        "a watch resumes from its last bookmark",
                        WatchCheck.COMPLETE,
                        CLIENT + "watch/WatchSubscription",
                        "advance(behind);",
                        ""),
                new SourceMutant(
                        "the leader expires a session a quarter too early",
                        LeaseCheck.NAME,
                        CORE + "replica/session/SessionProcessor",
                        "ticks(view.timeoutMillis())",
                        "ticks(view.timeoutMillis() * 3 / 4)"),
                new SourceMutant(
                        "only a quorum can give up a damaged block",
                        ClientChaos.SERVES,
                        CORE + "replica/RewriteProcessor",
                        "++fetchTicks >= context.ticksOf(PLACEHOLDER_WAIT_MILLIS)",
                        "false"));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void theMutantStillApplies(SourceMutant mutant) throws IOException {
        mutant.requireApplies();
    }

    @Test
    void theTableOfSeedsHasOneRowForEachMutant() {
        assertThat(SeedTable.RECORDED.mutantsOf(ClientChaos.class.getSimpleName()))
                .as("the rows of mutant-seeds.txt")
                .containsExactlyInAnyOrderElementsOf(
                        mutants().map(SourceMutant::bug).toList());
    }

    static Stream<SourceMutant> wanted() {
        return mutants().filter(mutant -> mutant.isWantedIn(ClientChaos.class));
    }

    @Tag("long")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("wanted")
    void theSimulationNoticesTheBug(SourceMutant mutant, @TempDir Path classes) throws IOException {
        mutant.requireCaught(classes, ClientChaos.class, SEEDS_MAX);
    }
}
