package io.fluxkeeper.core.store;

import static io.fluxkeeper.core.store.StateStoreContract.bytes;
import static io.fluxkeeper.core.store.StateStoreContract.delta;
import static io.fluxkeeper.core.store.StateStoreContract.meta;
import static io.fluxkeeper.core.store.StateStoreContract.put;
import static io.fluxkeeper.core.store.StateStoreContract.remove;
import static io.fluxkeeper.core.store.StateTable.SESSIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.Page;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Jobs that each add many rows and remove all but one make MVStore's tree deeper and deeper. */
class DeepTreeTest {
    private static final int CHILDREN = 200;

    /** MVStore's recursion overflows a stack of this size at a fraction of {@link #VERY_DEEP}. */
    private static final int SMALL_STACK_BYTES = 160 << 10;

    private static final int VERY_DEEP = 3_000;

    private final FaultyFiles files = new FaultyFiles();
    private final MvStateStores stores = new MvStateStores(files, new PeerId(1));
    private final TreeSet<String> keys = new TreeSet<>();
    private String name = "";
    private long zxid;

    @BeforeEach
    void create() throws IOException {
        name = stores.receive().finish(meta(0));
    }

    @Test
    void mvStoreAloneLetsTheDepthGrow() throws IOException {
        runJobsLikeAnOlderRelease(60);

        assertThat(depth()).isGreaterThan(2 * BalancedMap.DEPTH_MAX);
    }

    @Test
    void theDepthStaysBounded() throws IOException {
        try (StateStore store = stores.open(name)) {
            for (int job = 0; job < 100; job++) {
                runJob(store, job);
                assertThat(depth()).as("after job %d", job).isLessThanOrEqualTo(BalancedMap.DEPTH_MAX);
            }
            assertEveryReaderSeesAllRows(store);
        }
    }

    @Test
    void theDepthStaysBoundedWhileAFileIsRewritten() throws IOException {
        try (StateReplacement replacement = stores.replace(name)) {
            for (int job = 0; job < 60; job++) {
                for (String child : childKeys(job)) {
                    replacement.put(SESSIONS, child, bytes("row"));
                }
                keys.add(jobKey(job));
                replacement.put(SESSIONS, jobKey(job), bytes("row"));
                for (String child : childKeys(job)) {
                    replacement.put(SESSIONS, child, null);
                }
            }
            replacement.finish(meta(1));
        }

        assertThat(depth()).isLessThanOrEqualTo(BalancedMap.DEPTH_MAX);
        try (StateStore store = stores.open(name)) {
            assertEveryReaderSeesAllRows(store);
        }
    }

    @Test
    void aDeepFileIsReadWholeAndRebalancedByItsFirstCommit() throws Exception {
        writeChain(VERY_DEEP);

        FutureTask<StateMeta> task = new FutureTask<>(() -> {
            try (StateStore store = stores.open(name)) {
                assertEveryReaderSeesAllRows(store);
                store.stage(delta(1, put(SESSIONS, keys.first(), "the deepest row")));
                store.commit();
                assertEveryReaderSeesAllRows(store);
                return store.meta();
            }
        });
        new Thread(null, task, "small stack", SMALL_STACK_BYTES).start();

        assertThat(task.get()).isEqualTo(meta(1));
        assertThat(depth()).isLessThanOrEqualTo(BalancedMap.DEPTH_MAX);
    }

    @Test
    void readersThatBeganBeforeARebalancingAreUndisturbed() throws IOException {
        runJobsLikeAnOlderRelease(60);
        List<String> expected = List.copyOf(keys);
        List<String> scanned = new ArrayList<>();
        try (StateStore store = stores.open(name);
                StateStore.Pin pin = store.pin();
                RowScan scan = store.scan((table, key, value) -> scanned.add(key))) {
            scan.step(100);
            for (int job = 60; job < 63; job++) {
                runJob(store, job);
            }

            assertThat(keysOf(pin)).isEqualTo(expected);
            finish(scan);
            assertThat(scanned).isEqualTo(expected);
        }
    }

    /** A page that MVStore still counts as live would keep its chunk for ever, and one that it frees too early would be overwritten. */
    @Test
    void rebalancingAccountsForExactlyThePagesThatItReplaces() throws IOException {
        runJobsLikeAnOlderRelease(60);
        SplittableRandom random = new SplittableRandom(1);
        try (StateStore store = stores.open(name)) {
            for (int job = 60; job < 120; job++) {
                runJob(store, random.nextInt(4) == 0 ? 1_000 - job : job);
            }
            assertEveryReaderSeesAllRows(store);
            commit(store, keys.stream().map(key -> remove(SESSIONS, key)).toList());
            for (int i = 0; i < 5; i++) {
                commit(store, List.of());
            }

            assertThat(store.reclaimCost()).as("live bytes").isLessThan(2 * StateFile.BLOCK_BYTES);
        }
    }

    @Test
    void aCycleIsStillDamage() throws IOException {
        writeChain(50);
        MVStore raw = readOnly();
        Page<String, byte[]> root = MvStateStore.openMap(raw, SESSIONS.name()).getRootPage();
        long block = Objects.requireNonNull(StateFileHeader.read(ByteBuffer.wrap(files.bytes(name))))
                .block();
        ByteBuffer content = ByteBuffer.wrap(files.bytes(name));
        int pointer = (int) block * StateFile.BLOCK_BYTES + DataUtils.getPageOffset(root.getPos());
        while (content.getLong(pointer) != root.getChildPagePos(0)) {
            pointer++;
        }
        try (FileSystemPort.OpenFile file = files.open(name)) {
            file.write(pointer, ByteBuffer.allocate(Long.BYTES).putLong(0, root.getPos()));
        }

        try (StateStore store = stores.open(name);
                StateSalvage salvage = store.salvage()) {
            assertThatThrownBy(() -> StateStoreContract.rows(store)).isInstanceOf(DamagedStateException.class);
            RowPage page = salvage.read(RowPage.Range.of(SESSIONS), Integer.MAX_VALUE);
            assertThat(page.gapFollows()).isTrue();
            assertThat(page.next()).isEqualTo(keys.last());
        }
        // With assertions on, MVStore notices the wrong number of rows first.
        PagePath path = new PagePath();
        path.enter(root, 0);
        assertThatThrownBy(() -> path.enter(root, 0)).hasMessageContaining("cycle");
    }

    private void assertEveryReaderSeesAllRows(StateStore store) throws IOException {
        List<String> expected = List.copyOf(keys);
        List<String> loaded = new ArrayList<>();
        store.load((table, key, value) -> loaded.add(key));
        assertThat(loaded).as("startup").isEqualTo(expected);

        List<String> scanned = new ArrayList<>();
        finish(store.scan((table, key, value) -> scanned.add(key)));
        assertThat(scanned).as("scan").isEqualTo(expected);

        try (StateStore.Pin pin = store.pin()) {
            assertThat(keysOf(pin)).as("snapshot").isEqualTo(expected);
        }
        try (StateSalvage salvage = store.salvage()) {
            RowPage page = salvage.read(RowPage.Range.of(SESSIONS), Integer.MAX_VALUE);
            assertThat(page.rows().keys()).as("salvage").isEqualTo(expected);
            assertThat(page.gapFollows()).isFalse();
        }
        for (int i = 0; i < expected.size(); i += 1 + expected.size() / 20) {
            assertThat(store.read(SESSIONS, expected.get(i), 1).keys()).startsWith(expected.get(i));
        }
        store.verifyRoots();
        assertThat(store.pollDamage()).isFalse();
    }

    private static void finish(RowScan scan) {
        boolean more = true;
        while (more) {
            more = scan.step(4_000);
        }
    }

    private static List<String> keysOf(StateStore.Pin pin) {
        List<String> found = new ArrayList<>();
        pin.chunks(1_000).forEachRemaining(chunk -> found.addAll(chunk.keys()));
        return found;
    }

    private void runJob(StateStore store, int job) throws IOException {
        keys.add(jobKey(job));
        store.stage(delta(++zxid, put(SESSIONS, jobKey(job), "row")));
        commit(
                store,
                childKeys(job).stream().map(key -> put(SESSIONS, key, "row")).toList());
        commit(store, childKeys(job).stream().map(key -> remove(SESSIONS, key)).toList());
    }

    private void commit(StateStore store, List<StateChange> changes) throws IOException {
        store.stage(delta(++zxid, changes.toArray(StateChange[]::new)));
        store.commit();
    }

    /** The row that a job keeps. It sorts after the job's other rows, and so ends up in a leaf of its own. */
    private static String jobKey(int job) {
        return "job-" + (100_000 + job) + "/result";
    }

    private static List<String> childKeys(int job) {
        return IntStream.range(1_000, 1_000 + CHILDREN)
                .mapToObj(child -> "job-" + (100_000 + job) + "/" + child)
                .toList();
    }

    private void runJobsLikeAnOlderRelease(int jobs) throws IOException {
        StateFile file = new StateFile(name, files.open(name));
        MVStore store = MvStateStore.mvStore(file);
        MVMap<String, byte[]> map = MvStateStore.openMap(store, SESSIONS.name());
        for (int job = 0; job < jobs; job++) {
            add(map, jobKey(job));
            childKeys(job).forEach(key -> map.put(key, bytes("row")));
            childKeys(job).forEach(map::remove);
            file.forceHeaderWrite();
            store.commit();
        }
        store.closeImmediately();
    }

    /** Builds the tree that this many jobs would leave, which takes far less time than running them. */
    private void writeChain(int depth) throws IOException {
        StateFile file = new StateFile(name, files.open(name));
        MVStore store = MvStateStore.mvStore(file);
        Chain chain = store.openMap(
                SESSIONS.name(),
                new MVMap.BasicBuilder<Chain, String, byte[]>() {
                    @Override
                    protected Chain create(Map<String, Object> config) {
                        return new Chain(config);
                    }
                }.keyType(new CheckedTypes.Keys()).valueType(new CheckedTypes.Values()));
        add(chain, jobKey(0));
        for (int job = 1; job <= depth; job++) {
            keys.add(jobKey(job));
            chain.pushDown(jobKey(job));
            if (job % 100 == 0 || job == depth) {
                file.forceHeaderWrite();
                store.commit();
            }
        }
        store.closeImmediately();
    }

    private static final class Chain extends MVMap<String, byte[]> {
        Chain(Map<String, Object> config) {
            super(config, new CheckedTypes.Keys(), new CheckedTypes.Values());
        }

        /** Puts a new root above the tree and a new leaf. */
        void pushDown(String key) {
            Page<String, byte[]> leaf = createEmptyLeaf();
            leaf.insertLeaf(0, key, StoredRow.encode(SESSIONS, key, bytes("row")));
            Page.PageReference<String, byte[]>[] children = Page.createRefStorage(2);
            children[0] = new Page.PageReference<>(getRootPage());
            children[1] = new Page.PageReference<>(leaf);
            updateRoot(getRoot(), Page.createNode(this, new String[] {key}, children, sizeAsLong() + 1, 0), 1);
        }
    }

    private void add(MVMap<String, byte[]> map, String key) {
        keys.add(key);
        map.put(key, StoredRow.encode(SESSIONS, key, bytes("row")));
    }

    private MVStore readOnly() throws IOException {
        return MvStateStore.mvStore(new StateFile(name, new ReadOnlyFile(files.open(name))));
    }

    /** The most inner pages above a leaf, in the file. */
    private int depth() throws IOException {
        int depth = -1;
        List<Page<String, byte[]>> level =
                List.of(MvStateStore.openMap(readOnly(), SESSIONS.name()).getRootPage());
        for (; !level.isEmpty(); depth++) {
            level = level.stream()
                    .flatMap(page ->
                            IntStream.range(0, page.getRawChildPageCount()).mapToObj(page::getChildPage))
                    .toList();
        }
        return depth;
    }
}
