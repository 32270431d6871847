package io.fluxkeeper.core.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.simulation.mutant.SeedSearch.Outcome;
import io.fluxkeeper.core.simulation.mutant.SeedSearch.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeedSearchTest {
    private static final String CHECK = "own check";
    private static final Target BUG = new Target("zab", "a bug", List.of(CHECK), 1, 4);

    private final List<Long> tried = new ArrayList<>();
    private Path file;
    private SeedTable table;

    @BeforeEach
    void writeTable(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("seeds.txt"), """
                multi-paxos | 9 | a bug
                zab         | 3 | a bug
                zab         | ? | another bug
                """);
        table = new SeedTable(file);
    }

    private Outcome run(boolean rewrite, Map<Long, String> withMutant, Map<Long, String> withoutMutant) {
        return new SeedSearch(table, "all", null, rewrite)
                .run(
                        BUG,
                        seed -> {
                            tried.add(seed);
                            return withMutant.get(seed);
                        },
                        withoutMutant::get);
    }

    @Test
    void aRecordedSeedThatCatchesTheMutantSavesTheSearch() {
        Outcome outcome = run(false, Map.of(1L, CHECK, 3L, CHECK), Map.of());

        assertThat(outcome).hasToString("zab | 3 | a bug | own check");
        assertThat(tried).containsExactly(3L);
    }

    @Test
    void theSearchPassesSeedsThatFailAnotherCheckAndLeavesTheTable() {
        Outcome outcome = run(false, Map.of(1L, "other check", 4L, CHECK), Map.of());

        assertThat(outcome).hasToString("zab | 4 | a bug | own check (new seed)");
        assertThat(tried).containsExactly(3L, 1L, 2L, 4L);
        assertThat(table.seedOf("zab", "a bug")).isEqualTo(3);
    }

    @Test
    void aRewriteChangesOnlyTheMutantsRow() {
        run(true, Map.of(2L, CHECK), Map.of());

        assertThat(table.seedOf("zab", "a bug")).isEqualTo(2);
        assertThat(table.seedOf("multi-paxos", "a bug")).isEqualTo(9);
        assertThat(table.mutantsOf("zab")).containsExactly("a bug", "another bug");
    }

    @Test
    void aRewriteRemovesASeedThatMisses() {
        Outcome outcome = run(true, Map.of(2L, "other check", 5L, CHECK), Map.of());

        assertThat(outcome.isCaught()).isFalse();
        assertThat(outcome.remark()).contains("not caught by 4 seeds", "other check=2");
        assertThat(table.seedOf("zab", "a bug")).isNull();
    }

    @Test
    void aSeedThatFailsWithoutTheMutantCatchesNothing() {
        Outcome outcome = run(false, Map.of(3L, CHECK), Map.of(3L, CHECK));

        assertThat(outcome.isCaught()).isFalse();
        assertThat(outcome.remark()).contains("seed 3 also fails without the mutant");
    }

    @Test
    void mutantsAreSelectedByNameOrForTheirMissingSeed() {
        assertThat(selectedBy("all")).containsExactly("a bug", "another bug", "a new one");
        assertThat(selectedBy("missing")).containsExactly("another bug", "a new one");
        assertThat(selectedBy("a bug;new")).containsExactly("a bug", "a new one");
    }

    private List<String> selectedBy(String wanted) {
        SeedSearch search = new SeedSearch(table, wanted, null, false);
        return Stream.of("a bug", "another bug", "a new one")
                .filter(mutant -> search.wants("zab", mutant))
                .toList();
    }

    @Test
    void aMalformedRowIsQuoted() throws IOException {
        Files.writeString(file, "zab | a bug\n");

        assertThatThrownBy(() -> table.mutantsOf("zab")).hasMessageEndingWith(": zab | a bug");
    }
}
