package io.fluxkeeper.core.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.watch.ZooKeeperWatches.WatchKind;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The limits on the memory and work that watches may consume. */
class WatchLimitsTest {
    private static final long BUDGET = 1 << 20;
    private static final String DEEP = "/abc".repeat(1_000);

    private final WatchBudget budget = new WatchBudget(BUDGET);
    private final WatchFixture scene =
            new WatchFixture(new Watches.Bounds(1_000, 20, 0, budget, BUDGET, 10), 100, 1 << 24);
    private final List<WatchedEvent> events = new ArrayList<>();
    private final ZooKeeperWatches registrations =
            new ZooKeeperWatches((connection, event) -> events.add(event), new Unrestricted(), budget);

    private static final class Unrestricted implements ZooKeeperWatches.ReadAuthorizer {
        @Override
        public boolean hidesDescendants() {
            return true;
        }

        @Override
        public boolean mayRead(long connection, String path, List<Acl> acl) {
            return true;
        }

        @Override
        public Predicate<List<Acl>> permissions(long connection, boolean enforced) {
            return acl -> true;
        }

        @Override
        public boolean enforcesAcls() {
            return true;
        }

        @Override
        public void wouldHide(long connection, String path) {
            throw new AssertionError(path);
        }
    }

    private void changes(String path) {
        Change change = new Change(
                scene.last(), 0, true, ChangeType.DATA_CHANGED, ZnodePath.of(path), null, null, null, null, null);
        registrations.applied(List.of(change), scene.tree, scene.log);
    }

    @ParameterizedTest
    @EnumSource(WatchKind.class)
    void zooKeeperWatchesAreChargedWithTheirPathsAndLeaveRoomForOthers(WatchKind subject) {
        int added = 0;
        while (added < 1_000 && registrations.add(1, subject, DEEP + added)) {
            added++;
        }
        assertThat((long) added * DEEP.length()).isBetween(BUDGET / 4, BUDGET);
        for (int i = 0; i < 100 && registrations.add(1, subject, "/" + i); i++) {
            added++;
        }
        assertThat(registrations.add(1, subject, "/mine")).isFalse();
        assertThat(registrations.add(1, subject, DEEP + 0))
                .as("one that it has")
                .isTrue();
        assertThat(registrations.add(2, subject, "/mine")).isTrue();
        assertThat(registrations.size()).isEqualTo(added + 1);

        changes(DEEP + 0);
        registrations.remove(2, Set.of(subject), "/mine");
        registrations.connectionClosed(1);
        assertThat(budget.used()).isZero();
        assertThat(registrations.size()).isZero();
    }

    @Test
    void anObservationIsChargedForThePathAtWhichItPauses() {
        scene.creates("/a", "/a/" + "b".repeat(4_000), "/a/c");
        for (long id = 1; id <= 500; id++) {
            scene.observe(id, "/a");
            scene.demand(id, 3);
        }
        assertThat(budget.used()).isBetween(BUDGET / 2, BUDGET);
        assertThat(scene.ended.get(500L).code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        scene.watches.connectionClosed(7);
        assertThat(budget.used()).isZero();
    }

    /** Per-level work would show up as one copy of the path per level, which is 2 MB here. */
    @Test
    void aChangeOfADeepPathCostsAFewCopiesOfIt() {
        scene.watch(1, "/", WatchScope.SUBTREE, null);
        scene.demand(1, 100);
        registrations.add(1, WatchKind.RECURSIVE, "/");
        assertThat(allocatedBy(() -> scene.happens(DEEP))).isLessThan(50L * DEEP.length());
        assertThat(allocatedBy(() -> changes(DEEP))).isLessThan(50L * DEEP.length());
        assertThat(scene.paths(1)).containsExactly(DEEP, DEEP);
        assertThat(events).hasSize(2);
    }

    @Test
    void resumingAtADeepPathThatDoesNotExistCostsAFewCopiesOfIt() {
        scene.creates("/a", "/b");
        ClientRequest.Observe request = new ClientRequest.Observe(
                ZnodePath.ROOT, null, ChangePosition.after(scene.last()), ZnodePath.of(DEEP), false, null, null);
        long bytes = allocatedBy(() -> {
            scene.watches.subscribe(7, 1, request, List.of(Identity.ANYONE), false);
            scene.demand(1, 100);
            scene.watches.cancel(1);
        });
        assertThat(bytes).isLessThan(50L * DEEP.length());
        assertThat(scene.items(1).stream()
                        .filter(WatchItem.Present.class::isInstance)
                        .map(item -> ((WatchItem.Present) item).path().value()))
                .contains("/b")
                .doesNotContain("/a");
    }

    /** Measures the second run, because the first loads classes. */
    private static long allocatedBy(Runnable task) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        task.run();
        long before = threads.getCurrentThreadAllocatedBytes();
        task.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
