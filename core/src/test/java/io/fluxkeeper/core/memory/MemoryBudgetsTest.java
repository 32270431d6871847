package io.fluxkeeper.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.session.SettingDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MemoryBudgetsTest {

    @Test
    void budgetsSumToLessThanEverySupportedHeapSize() {
        for (long heap = MemoryBudgets.HEAP_MIN; heap <= 64L << 30; heap += 4 << 20) {
            long sum = new MemoryBudgets(heap)
                    .all().values().stream().mapToLong(Long::longValue).sum();
            assertThat(sum).as("budgets of a heap of %d MiB", heap >> 20).isLessThan(heap);
        }
    }

    @Test
    void theManualListsEveryBudgetWithItsSize() throws IOException {
        String manual = Files.readString(Path.of("../rsocket-server/docs/sizing.md"));
        Map<String, Long> large = new MemoryBudgets(2L << 30).all();
        new MemoryBudgets(MemoryBudgets.HEAP_MIN)
                .all()
                .forEach((name, bytes) -> assertThat(manual)
                        .containsPattern("\\| \\[?" + name + "[] ].* \\| " + (bytes >> 20) + " \\| "
                                + (large.get(name) >> 20) + " \\|"));
    }

    @Test
    void aCheckpointMayFillHalfOfWhatTheTreeLeavesOfItsBudget() {
        MemoryBudgets budgets = new MemoryBudgets(512 << 20);
        long pages = budgets.all().get("checkpoint pages");

        assertThat(budgets.checkpointRowsMax(20 << 20, 60 << 20)).isEqualTo(Integer.MAX_VALUE);
        assertThat(budgets.checkpointRowsMax(budgets.tree() - 16_384, 1L << 30)).isEqualTo(pages / 4_096 + 2);
        assertThat(budgets.checkpointRowsMax(2 * budgets.tree(), 1L << 30)).isEqualTo(pages / 4_096);
    }

    @Test
    void theSmallestHeapHoldsTenThousandSessionsUnlessTheZnodesNeedTheRoom() {
        MemoryBudgets budgets = new MemoryBudgets(MemoryBudgets.HEAP_MIN);
        assertThat(budgets.sessionsMax(budgets.tree(), budgets.tree() / 2)).isGreaterThan(10_000);
        assertThat(budgets.sessionsMax(budgets.tree(), budgets.tree())).isEqualTo(5_461);
        assertThat(budgets.sessionLoan(4_700, 0)).isZero();
    }

    @Test
    void theSuggestedHeapHoldsTheTree() {
        for (long tree = 28 << 20; tree < 8L << 30; tree += tree / 7) {
            assertThat(new MemoryBudgets(MemoryBudgets.heapFor(tree)).tree()).isBetween(tree, tree + 64);
        }
    }

    @Test
    void fixedBudgetsAreTheDefaultsOfTheirSettings() {
        assertThat(MemoryBudgets.ofThisJvm().all())
                .containsEntry("change log", ReplicaConfig.Bounds.DEFAULT.changeLogMemoryBytes())
                .containsEntry(
                        "recorded replies",
                        SettingDefinition.named(SettingDefinition.REPLY_BYTES_TOTAL_MAX)
                                .initial());
    }
}
