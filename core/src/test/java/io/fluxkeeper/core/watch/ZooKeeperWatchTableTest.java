package io.fluxkeeper.core.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.watch.ZooKeeperWatches.WatchKind;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ZooKeeperWatchTableTest {
    private final WatchBudget budget = new WatchBudget(new MemoryBudgets(MemoryBudgets.HEAP_MIN).watches());
    private final ZooKeeperWatchTable table = new ZooKeeperWatchTable(budget);

    private record Watch(long connection, WatchKind kind, String path) {}

    private static String path(int number) {
        return "/service-instance-registration" + (1_000_000_000 + number);
    }

    @Test
    void theSmallestHeapHoldsManyCachesOfOneTree() {
        for (long connection = 1; connection <= 10; connection++) {
            for (int i = 0; i < 20_000; i++) {
                table.add(connection, WatchKind.DATA, path(i));
                table.add(connection, WatchKind.CHILDREN, path(i));
            }
        }
        assertThat(table.size()).isEqualTo(400_000);
    }

    @Test
    void aConnectionThatSharesManyPathsIsNoLightUser() {
        int paths = 0;
        while (table.add(1, WatchKind.DATA, path(paths))) {
            paths++;
        }
        assertThat(ZooKeeperWatches.watchesIn(budget.max(), 40)).isEqualTo(paths);
        int shared = 0;
        while (table.add(2, WatchKind.CHILDREN, path(shared))) {
            shared++;
        }
        assertThat(shared).isBetween(100, 200);
        assertThat(table.add(3, WatchKind.DATA, "/mine")).isTrue();
    }

    @Test
    void behavesLikeASetOfWatchesAndReturnsAllMemory() {
        Random random = new Random(7);
        Set<Watch> model = new HashSet<>();
        for (int step = 0; step < 20_000; step++) {
            long connection = random.nextInt(30);
            WatchKind kind = WatchKind.values()[random.nextInt(4)];
            String path = "/" + random.nextInt(25);
            Watch watch = new Watch(connection, kind, path);
            int action = random.nextInt(200);
            if (action == 0) {
                table.removeAll(connection);
                model.removeIf(each -> each.connection == connection);
            } else if (action < 10) {
                List<Watch> due = model.stream()
                        .filter(each -> each.kind == kind && each.path.equals(path))
                        .toList();
                Set<Long> notified = new HashSet<>();
                table.trigger(kind, path, notified);
                assertThat(notified)
                        .isEqualTo(due.stream().map(Watch::connection).collect(Collectors.toSet()));
                if (kind == WatchKind.DATA || kind == WatchKind.CHILDREN) {
                    due.forEach(model::remove);
                }
            } else if (action < (step / 2_500 % 2 == 0 ? 30 : 190)) { // the sets grow and shrink in turn
                assertThat(table.remove(connection, kind, path)).isEqualTo(model.remove(watch));
            } else {
                assertThat(table.add(connection, kind, path)).isTrue();
                model.add(watch);
            }
            assertThat(table.has(connection, kind, path)).isEqualTo(model.contains(watch));
            assertThat(table.size()).isEqualTo(model.size());
            assertThat(table.pathsOf(connection, Integer.MAX_VALUE)).hasSize(table.sizeOf(connection));
        }
        for (long connection = 0; connection < 30; connection++) {
            table.removeAll(connection);
        }
        assertThat(budget.used()).isZero();
        assertThat(table.hasRecursive()).isFalse();
    }
}
