package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The CPU time of the slowest transaction with a full log. Each is timed in three equal runs, and its least time counts. */
@Tag("long")
class UndoCostTest {
    private static final int ZNODES = 20_000;
    private static final int TRANSACTIONS = 8 * ZNODES;
    private static final double MILLIS_MAX = 10;

    @ParameterizedTest(name = "semantics version {0}, {1} parents, deletes: {2}")
    @CsvSource({"7, 1, false", "7, 200, true", "8, 1, false", "8, 200, true", "9, 1, false", "9, 200, true"})
    void noTransactionStalls(int version, int parents, boolean deletes) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long[] nanos = new long[TRANSACTIONS];
        Arrays.fill(nanos, Long.MAX_VALUE);
        UndoHarness peer = null;
        for (int run = 0; run < 3; run++) {
            peer = new UndoHarness(version, 128 << 20);
            for (int i = 0; i < TRANSACTIONS; i++) {
                ZnodePath path = ZnodePath.of("/app" + i % parents + "/n" + i % ZNODES);
                Operation write = deletes && i / ZNODES % 2 == 1
                        ? new Operation.Delete(path, -1)
                        : new RecipeOperation.Put(path, new byte[4_096]);
                peer.store.timeMillis += 3;
                long start = threads.getCurrentThreadCpuTime();
                peer.store.multi(write);
                nanos[i] = Math.min(nanos[i], threads.getCurrentThreadCpuTime() - start);
                if (i % 1_000 == 0) {
                    peer.store.tellStore();
                }
            }
        }
        double slowest = Arrays.stream(nanos).max().orElseThrow() / 1e6;
        System.out.printf("version %d, %d parents: %.1f ms%n", version, parents, slowest);
        assertThat(slowest).isLessThan(MILLIS_MAX);
        assertThat(peer.reach("/", Identity.SUPER).limitedBy())
                .as("the log is full")
                .isNotNull();
    }
}
