package io.fluxkeeper.core.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ListingCacheTest {
    private static final int CACHE_BYTES = 32 << 10;
    private static final int PAGE = 100;

    private final ZnodeTree tree = ZnodeTree.withBuiltIns(treeBytes -> CACHE_BYTES);
    private Zxid zxid = Zxid.of(1, 0);

    @Test
    void aListingIsKeptUntilAChildIsCreatedOrDeleted() {
        createParent("/a", PAGE - 1);
        List<String> first = page("/a", null);

        apply(new Operation.SetData(ZnodePath.of("/a/10000"), new byte[1], -1), create("/a/10000/x"), create("/b"));
        assertThat(page("/a", null)).isSameAs(first);

        apply(create("/a/0"));
        assertThat(page("/a", null)).hasSize(PAGE).startsWith("0", "10000");

        apply(new Operation.Delete(ZnodePath.of("/a/0"), -1));
        assertThat(page("/a", null)).isEqualTo(first);

        apply(new Operation.DeleteSubtree(ZnodePath.of("/a"), true));
        apply(create("/a"));
        assertThat(page("/a", null)).isEmpty();
    }

    @Test
    void aCachedPageAnswersOnlyTheSameRequest() {
        createParent("/a", 3 * PAGE);
        assertThat(page("/a", null)).hasSize(PAGE);

        assertThat(page("/a", "10000")).startsWith("10001");
        assertThat(tree.children("/a", null, PAGE + 1, Integer.MAX_VALUE).names())
                .hasSize(PAGE + 1);
        assertThat(tree.children("/a", null, PAGE, 1).names()).hasSize(1);
    }

    @Test
    void theLeastRecentlyListedParentsMakeRoom() {
        createParent("/hot", PAGE);
        createParent("/cold", PAGE);
        List<String> cold = page("/cold", null);
        List<String> hot = page("/hot", null);

        for (int i = 0; i < 30; i++) {
            createParent("/other" + i, PAGE);
            page("/other" + i, null);
            assertThat(page("/hot", null)).isSameAs(hot);
        }

        assertThat(page("/cold", null)).isEqualTo(cold).isNotSameAs(cold);
    }

    @Test
    void aDroppedListingReturnsItsBudget() {
        createParent("/a", PAGE);
        for (int i = 0; i < 30; i++) {
            apply(create("/a/" + i));
            assertThat(page("/a", null)).isSameAs(page("/a", null));
        }
    }

    @Test
    void aListingBeyondTheBudgetKeepsItsFirstPages() {
        createParent("/a", 50 * PAGE);
        List<String> first = page("/a", null);
        long bytesBefore = tree.cacheBytes();

        for (List<String> page = first; !page.isEmpty(); ) {
            page = page("/a", page.get(page.size() - 1));
        }

        assertThat(page("/a", null)).isSameAs(first);
        assertThat(tree.cacheBytes() - bytesBefore).isPositive().isLessThan(CACHE_BYTES / 2);
    }

    @Test
    void unpackedZnodesGetOnlyWhatTheListingsLeave() {
        createParent("/a", 50 * PAGE);
        for (int i = 0; i < 50; i++) {
            page("/a", Integer.toString(10_000 + i * PAGE)).forEach(name -> tree.get("/a/" + name));
        }

        // The znode that was read last may exceed the budget.
        assertThat(tree.cacheBytes()).isBetween(CACHE_BYTES - 512L, CACHE_BYTES + 512L);
    }

    private List<String> page(String parent, @Nullable String after) {
        return tree.children(parent, after, PAGE, Integer.MAX_VALUE).names();
    }

    private void createParent(String path, int children) {
        List<Operation> creates = new ArrayList<>(List.of(create(path)));
        for (int i = 0; i < children; i++) {
            creates.add(create(path + "/" + (10_000 + i)));
        }
        apply(creates.toArray(Operation[]::new));
    }

    private static Operation create(String path) {
        return new Operation.Create(path, null, CreateMode.PERSISTENT, null);
    }

    private void apply(Operation... multi) {
        zxid = zxid.next();
        TreePlan plan = tree.plan(zxid, 0, SessionId.NONE, 0);
        assertThat(plan.execute(List.of(multi), true)).isNull();
        tree.install(plan, PackedTreeTest.NO_STORE);
        tree.flushRows(PackedTreeTest.NO_STORE);
    }
}
