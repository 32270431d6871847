package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a seed determines the time of every event in a run. {@code -Dreplay.seeds=N} runs more seeds. */
@Tag("slow")
class ReplayTest {
    private static final int SEEDS = Integer.getInteger("replay.seeds", 2);

    /** Another JVM has other hash codes, and iterates over {@code Set.of} in another order. */
    @Test
    void aSeedGivesTheSameRunOnOtherThreadsAndInAnotherJvm(@TempDir Path directory) throws Exception {
        Path runs = directory.resolve("runs");
        try (ChildProcess other = Launcher.java("-XX:TieredStopAtLevel=1", "-Dreplay.seeds=" + SEEDS)
                .main(ReplayTest.class, runs)
                .start()) {
            CompletableFuture<List<String>> alongside = CompletableFuture.supplyAsync(ReplayTest::runs);
            List<String> here = runs();

            assertThat(here).doesNotHaveDuplicates();
            assertThat(alongside.get()).containsExactlyElementsOf(here);
            assertThat(other.awaitExit()).as(other.output()).isZero();
            assertThat(Files.readAllLines(runs)).containsExactlyElementsOf(here);
        }
    }

    public static void main(String[] file) throws IOException {
        Files.write(Path.of(file[0]), runs());
    }

    private static List<String> runs() {
        List<String> runs = new ArrayList<>();
        RecipeScenarios.all().forEach(scenario -> {
            for (int seed = 1; seed <= SEEDS; seed++) {
                Simulation.Outcome run = Simulation.peers(3)
                        .consensus(Algorithm.values()[seed % 2])
                        .runOnce(seed, scenario.getPayload());
                assertThat(run.failure())
                        .as("%s with seed %d", scenario.getName(), seed)
                        .isNull();
                runs.add(scenario.getName() + " " + run.timeline().fingerprint() + " "
                        + run.timeline().history().hashCode());
            }
        });
        return runs;
    }
}
