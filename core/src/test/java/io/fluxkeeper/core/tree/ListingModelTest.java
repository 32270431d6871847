package io.fluxkeeper.core.tree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares pages and snapshots of listings with sorted sets of names, while the tree changes at random. */
class ListingModelTest {
    /** Few parts make many names that are prefixes of others. A space and a dot sort before the slash. */
    private static final List<String> NAME_PARTS = List.of("a", "b", " ", "a.", "é", "€", "x".repeat(130));

    /** A client may continue a listing after any text. */
    private static final List<String> TEXT_ENDINGS = List.of("", "", "/", "/a", "\0", "\1", "\1a", "\2", "\ud800");

    private final ZnodeTree tree = ZnodeTree.withBuiltIns(treeBytes -> 16 << 10);
    private final Map<String, TreeSet<String>> model = new HashMap<>();
    private final List<String> paths = new ArrayList<>(List.of("/"));
    private Zxid zxid = Zxid.of(1, 0);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void listingsEqualTheModel(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        model.put("/", new TreeSet<>(Set.of("zookeeper")));
        int dataBytesMax = seed % 2 == 0 ? 1 : 600;
        List<Runnable> snapshotChecks = new ArrayList<>();
        for (int step = 0; step < 2_000; step++) {
            boolean shrinking = step % 1_000 >= 700; // so that pages merge, and keep bounds whose znodes are gone
            List<Operation> multi = new ArrayList<>();
            for (int left = random.nextInt(1, 5); left > 0; left--) {
                change(random, shrinking, new byte[random.nextInt(dataBytesMax)], multi);
            }
            apply(multi);

            String parent = randomPath(random);
            checkPage(parent, null, Integer.MAX_VALUE, Integer.MAX_VALUE);
            String after = randomName(random) + pick(random, TEXT_ENDINGS);
            checkPage(parent, after, random.nextInt(1, 30), random.nextInt(2_000));
            if (step % 10 == 0) {
                SubtreeSnapshot.Names names =
                        (SubtreeSnapshot.Names) tree.snapshotChildren(parent).results();
                List<String> expected = List.copyOf(childrenOf(parent));
                snapshotChecks.add(() -> checkSnapshot(names, expected));
            }
        }
        snapshotChecks.forEach(Runnable::run);
        tree.audit();
    }

    private void change(SplittableRandom random, boolean shrinking, byte[] data, List<Operation> multi) {
        if (random.nextInt(10) < (shrinking ? 9 : 2)) {
            String path = pick(random, paths);
            if (!path.equals("/") && childrenOf(path).isEmpty()) {
                multi.add(new Operation.Delete(ZnodePath.of(path), -1));
                paths.remove(path);
                childrenOf(ZnodeTree.parentOf(path)).remove(ZnodePath.of(path).name());
            }
            return;
        }
        String parent = randomPath(random);
        String name = randomName(random);
        ZnodePath path = ZnodePath.of(parent).child(name);
        if (childrenOf(parent).add(name)) {
            multi.add(new Operation.Create(path.value(), data, CreateMode.PERSISTENT, null));
            paths.add(path.value());
        } else {
            multi.add(new Operation.SetData(path, data, -1));
        }
    }

    private void apply(List<Operation> multi) {
        zxid = zxid.next();
        TreePlan plan = tree.plan(zxid, 0, SessionId.NONE, 0);
        assertThat(plan.execute(multi, true)).isNull();
        tree.install(plan, PackedTreeTest.NO_STORE);
        tree.flushRows(PackedTreeTest.NO_STORE);
    }

    private void checkPage(String parent, @Nullable String after, int limit, int bytesMax) {
        Collection<String> rest =
                after == null ? childrenOf(parent) : childrenOf(parent).tailSet(after, false);
        List<String> expected = new ArrayList<>();
        long bytes = 0;
        for (String name : rest) {
            bytes += name.getBytes(UTF_8).length + "\"\",".length();
            if (expected.size() == limit || bytes > bytesMax && !expected.isEmpty()) {
                break;
            }
            expected.add(name);
        }
        assertThat(tree.children(parent, after, limit, bytesMax))
                .as("%s after %s at %s", parent, after, zxid)
                .isEqualTo(new ZnodeTree.Listing(expected, expected.size() < rest.size()));
    }

    private static void checkSnapshot(SubtreeSnapshot.Names names, List<String> expected) {
        assertThat(names).containsExactlyElementsOf(expected);
        BinaryWriter written = new BinaryWriter();
        expected.forEach(written::writeString);
        BinaryWriter copied = new BinaryWriter();
        for (ChildCursor cursor = names.iterator(); cursor.hasNext(); ) {
            cursor.copyNext(copied);
        }
        assertThat(copied.toByteArray()).isEqualTo(written.toByteArray());
    }

    private TreeSet<String> childrenOf(String path) {
        return model.computeIfAbsent(path, leaf -> new TreeSet<>());
    }

    /** Prefers the oldest znodes, so that their children fill many pages. */
    private String randomPath(SplittableRandom random) {
        return paths.get(random.nextInt(random.nextInt(3) == 0 ? paths.size() : Math.min(6, paths.size())));
    }

    private static String randomName(SplittableRandom random) {
        StringBuilder name = new StringBuilder();
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            name.append(pick(random, NAME_PARTS));
        }
        return name.toString();
    }

    private static String pick(SplittableRandom random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
