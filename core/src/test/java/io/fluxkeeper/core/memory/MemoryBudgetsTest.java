package io.fluxkeeper.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.session.Setting;
import org.junit.jupiter.api.Test;

class MemoryBudgetsTest {

    @Test
    void theBudgetsAddUpToLessThanEveryHeapFromTheSmallestOn() {
        for (long heap = MemoryBudgets.HEAP_MIN; heap <= 64L << 30; heap += 4 << 20) {
            long sum = new MemoryBudgets(heap)
                    .all().values().stream().mapToLong(Long::longValue).sum();
            assertThat(sum).as("budgets of a heap of %d MiB", heap >> 20).isLessThan(heap);
        }
    }

    @Test
    void fixedBudgetsAreTheDefaultsOfTheirSettings() {
        assertThat(MemoryBudgets.ofThisJvm().all())
                .containsEntry("change log", ReplicaConfig.Bounds.DEFAULT.changeLogMemoryBytes())
                .containsEntry(
                        "recorded replies",
                        Setting.named(Setting.REPLY_BYTES_TOTAL_MAX).initial());
    }
}
