package io.fluxkeeper.core.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The cases that arise because znodes are packed. The tree has no cache here, so every read unpacks a record. */
class PackedTreeTest {
    static final ZnodeTree.Sink NO_STORE = new ZnodeTree.Sink() {
        @Override
        public long znodePut(String path, long hashBefore, Znode znode) {
            return 0;
        }

        @Override
        public void znodeRemoved(String path, long hash) {}

        @Override
        public void znodeRowPut(String path, boolean added, Znode znode) {}

        @Override
        public void znodeRowRemoved(String path) {}
    };

    private final ZnodeTree tree = ZnodeTree.withBuiltIns(treeBytes -> 0);
    private Zxid zxid = Zxid.of(1, 0);

    @Test
    void everyFieldSurvivesPackingWhateverItsValue() {
        SplittableRandom random = new SplittableRandom(1);
        ZnodeMap map = new ZnodeMap(() -> 0);
        List<@Nullable Object> contents = Arrays.asList(
                null, new byte[0], new byte[511], new byte[512], new BlobRef(Long.MAX_VALUE, 7, 70_000, -1));
        for (int i = 0; i < 1_000; i++) {
            Znode znode = new Znode(
                    contents.get(i % contents.size()),
                    i % 3 == 0 ? null : acl("user" + i % 7),
                    number(random) & Long.MAX_VALUE,
                    number(random) & Long.MAX_VALUE,
                    number(random) & Long.MAX_VALUE,
                    number(random),
                    number(random),
                    (int) number(random),
                    (int) number(random),
                    (int) number(random),
                    (int) number(random),
                    number(random));
            long hash = number(random);
            map.addUncached("/n" + i, znode, hash);

            ZnodeEntry unpacked = Objects.requireNonNull(map.get("/n" + i));
            assertThat(rowOf(unpacked.znode)).isEqualTo(rowOf(znode));
            assertThat(unpacked.hash).isEqualTo(hash);
        }
    }

    @Test
    void aListingStartsAfterAnyTextInStringOrder() {
        TreeSet<String> names = new TreeSet<>(
                List.of(" ", "a", "a b", "a.", "a0", "aa", "a\u00e9", "a\ud7ff", "a\uf900", "a\uffef", "b", "\u20ac"));
        create("/p", null);
        create("/p0", null);
        for (String name : names) {
            create("/p/" + name, null);
            create("/p/" + name + "/grandchild", null);
        }
        TreeSet<String> texts = new TreeSet<>(names);
        texts.addAll(List.of("", "/", "a/", "a/grandchild", "a\0", "a\1z", "a\2", "a\3", "a\ud800", "a\udfffz"));
        texts.addAll(List.of("a\ud83d\ude00", "a\uffff", "\uffff"));
        for (String after : texts) {
            assertThat(tree.children("/p", after, 100, 1 << 20).names())
                    .as("after %s", Arrays.toString(after.chars().toArray()))
                    .containsExactlyElementsOf(names.tailSet(after, false));
        }
    }

    @Test
    void aControlCharacterDoesNotStandForASlash() {
        create("/a", null);
        create("/a/b", null);
        assertThat(tree.get("/a\1b")).isNull();
    }

    @Test
    void descendantsOfAHiddenZnodeAreNotCounted() {
        create("/p", null);
        create("/p/hidden", acl("other"));
        create("/p/hidden/child", null);
        create("/p/open", null);
        create("/p/open/child", null);
        create("/q", null);
        assertThat(tree.descendants("/p", 100, znode -> znode.acl() == null)).isEqualTo(3);
        assertThat(tree.descendants("/p", 100, znode -> true)).isEqualTo(4);
        assertThat(tree.descendants("/p", 2, znode -> true)).isGreaterThan(2);
    }

    @Test
    void snapshotsKeepTheirResultsWhileTheTreeChanges() {
        ZnodeTree cached = ZnodeTree.withBuiltIns(treeBytes -> 1 << 20); // its packed records can be out of date
        SplittableRandom random = new SplittableRandom(1);
        List<Runnable> checks = new ArrayList<>();
        for (int step = 1; step <= 20_000; step++) {
            zxid = zxid.next();
            TreePlan plan = cached.plan(zxid, 0, SessionId.NONE, 0);
            if (plan.execute(List.of(randomOperation(random)), false) == null) {
                cached.install(plan, NO_STORE);
            }
            String top = "/é" + random.nextInt(12);
            if (step % 100 == 0 && cached.get(top) != null) {
                for (String parent : List.of("/", top)) {
                    Iterable<String> names = cached.snapshotChildren(parent).results();
                    List<String> listed =
                            cached.children(parent, null, 100, 1 << 20).names();
                    checks.add(() -> assertThat(names).containsExactlyElementsOf(listed));
                }
                List<Acl> hidden = acl("0");
                Iterable<Integer> parts = cached.snapshotDescendants(top, acl -> !hidden.equals(acl))
                        .results();
                int count = cached.descendants(top, 1_000, znode -> !hidden.equals(znode.acl()));
                checks.add(() -> assertThat(StreamSupport.stream(parts.spliterator(), false)
                                .mapToInt(part -> part)
                                .sum())
                        .isEqualTo(count));
            }
        }

        assertThat(checks).hasSizeGreaterThan(500).allSatisfy(Runnable::run);
        assertThat(cached.snapshotChildren("/").heapBytes())
                .as("a listing skips the pages of grandchildren")
                .isLessThan(cached.heapBytes() / 4);
        cached.audit();
    }

    private static Operation randomOperation(SplittableRandom random) {
        String path = random.ints(random.nextInt(1, 4), 0, 12)
                .mapToObj(name -> "/é" + name)
                .collect(Collectors.joining());
        byte[] data = new byte[random.nextInt(500)];
        return switch (random.nextInt(6)) {
            case 0 -> new Operation.Delete(ZnodePath.of(path), -1);
            case 1 -> new Operation.SetData(ZnodePath.of(path), data, -1);
            case 2 -> new Operation.SetAcl(ZnodePath.of(path), acl(Integer.toString(random.nextInt(3))), -1);
            default -> new Operation.Create(path, data, CreateMode.PERSISTENT, null);
        };
    }

    @Test
    void equalAclsAreChargedOnceAndFreedWithTheirLastZnode() {
        long empty = tree.heapBytes();
        create("/a", acl("x".repeat(500)));
        long first = tree.heapBytes() - empty;
        create("/b", acl("x".repeat(500)));
        assertThat(first).isGreaterThan(1_000);
        assertThat(tree.heapBytes() - empty - first).isLessThan(60);

        apply(new Operation.Delete(ZnodePath.of("/a"), -1));
        assertThat(Objects.requireNonNull(tree.get("/b")).acl()).isEqualTo(acl("x".repeat(500)));
        apply(new Operation.Delete(ZnodePath.of("/b"), -1));
        assertThat(tree.heapBytes()).isEqualTo(empty);
    }

    @Test
    void aNewZnodeStaysUnpackedOnlyIfItIsUsed() {
        ZnodeMap map = new ZnodeMap(() -> 1 << 20);
        ZnodeEntry used = map.add("/used", Znode.builtIn(0), 0);
        ZnodeEntry unused = map.add("/unused", Znode.builtIn(0), 0);
        assertThat(map.get("/used")).isSameAs(used);
        map.flushed(used);
        map.flushed(unused);

        assertThat(map.get("/used")).isSameAs(used);
        assertThat(map.get("/unused")).isNotNull().isNotSameAs(unused);
    }

    @Test
    void deletedZnodesDoNotAccumulateInTheCache() {
        EntryCache cache = new EntryCache(() -> Long.MAX_VALUE, evicted -> {});
        cache.add(new ZnodeEntry("/stays", Znode.builtIn(0), 0, SharedAcls.OPEN, 0), false);
        long one = cache.bytes();
        for (int i = 0; i < 1_000; i++) {
            ZnodeEntry lock = new ZnodeEntry("/" + i, Znode.builtIn(0), 0, SharedAcls.OPEN, 0);
            cache.add(lock, false);
            cache.remove(lock);
        }
        assertThat(cache.bytes()).isBetween(one, 2 * one);
    }

    private void create(String path, @Nullable List<Acl> acl) {
        apply(new Operation.Create(path, null, CreateMode.PERSISTENT, acl));
    }

    private void apply(Operation operation) {
        zxid = zxid.next();
        TreePlan plan = tree.plan(zxid, 0, SessionId.NONE, 0);
        assertThat(plan.execute(List.of(operation), false)).isNull();
        tree.install(plan, NO_STORE);
        tree.flushRows(NO_STORE);
        tree.audit();
    }

    private static List<Acl> acl(String user) {
        return List.of(new Acl(Acl.ALL, new Identity("sasl", user)));
    }

    /** Zero, small, large and negative numbers, all frequent. */
    private static long number(SplittableRandom random) {
        return random.nextInt(4) == 0 ? 0 : random.nextLong() >> random.nextInt(64);
    }

    static byte[] rowOf(Znode znode) {
        BinaryWriter out = new BinaryWriter();
        znode.writeTo(out);
        return out.toByteArray();
    }

    @Test
    void recordsThatGrowALittleStayInTheirPagesArrays() {
        Pages pages = new Pages();
        List<byte[]> keys = IntStream.range(1_000, 2_000)
                .mapToObj(i -> PathKeys.of("/n" + i))
                .toList();
        keys.forEach(key -> pages.put(key, new BinaryWriter().writeRaw(new byte[130], 0, 130)));
        List<byte[]> arrays = keys.stream().map(key -> pages.pageOf(key).bytes).toList();

        keys.forEach(key -> pages.put(key, new BinaryWriter().writeRaw(new byte[136], 0, 136)));

        for (int i = 0; i < keys.size(); i++) {
            assertThat(pages.pageOf(keys.get(i)).bytes).isSameAs(arrays.get(i));
        }
    }
}
