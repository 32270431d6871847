package io.fluxkeeper.core.store;

import static io.fluxkeeper.core.store.StateStoreContract.delta;
import static io.fluxkeeper.core.store.StateStoreContract.remove;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowScanTest {
    private static final int KEYS = 2_000;
    private static final List<StateTable> TABLES = List.of(StateTable.ZNODES, StateTable.SESSIONS, StateTable.UNDO);

    private final FaultyFiles files = new FaultyFiles();
    private final Map<String, String> rows = new HashMap<>();
    private int zxid;

    /** Counts each row's visits minus its retractions. */
    private static final class Tally implements RowScan.Visitor {
        final Map<String, Integer> counts = new HashMap<>();

        @Override
        public void accept(StateTable table, String key, byte[] row) {
            add(table + key + "=" + new String(row, UTF_8), 1);
        }

        @Override
        public void retract(StateTable table, String key, byte[] row) {
            add(table + key + "=" + new String(row, UTF_8), -1);
        }

        private void add(String row, int count) {
            counts.merge(row, count, Integer::sum);
            counts.remove(row, 0);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void aScanAddsUpToItsCheckpointWhileRowsComeAndGo(int seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        try (StateStore store = empty()) {
            change(store, random, 3 * KEYS);
            Map<String, Integer> expected = expected();
            List<String> filesBefore = files.list();
            Tally tally = new Tally();
            try (RowScan scan = store.scan(tally)) {
                while (scan.step(1 + random.nextInt(20_000))) {
                    change(store, random, 200);
                    assertThat(files.list()).as("no temporary copy").isEqualTo(filesBefore);
                }
            }
            assertThat(tally.counts).isEqualTo(expected);
        }
    }

    @Test
    void aScanEndsAlthoughRowsAreAppendedFasterThanItReads() throws IOException {
        try (StateStore store = empty()) {
            append(store);
            try (RowScan scan = store.scan(new Tally())) {
                for (int steps = 0; scan.step(1); steps++) {
                    assertThat(steps).isLessThan(10);
                    append(store);
                }
            }
        }
    }

    /** A skipped row would let garbage collection delete its blob. */
    @Test
    void aDamagedKeyNeverMakesAScanSkipRowsSilently() throws IOException {
        try (StateStore store = empty()) {
            for (int i = 0; i < 400; i++) {
                write(store, StateTable.ZNODES, "row-" + (1_000 + i), "v");
            }
            store.commit();
            FileSystemPort.OpenFile file = files.open(store.fileName());
            String content = new String(file.read(0, (int) file.size()), ISO_8859_1);
            int noticed = 0;
            for (int at = content.indexOf("row-1"); at >= 0; at = content.indexOf("row-1", at + 1)) {
                file.write(at, ByteBuffer.wrap(new byte[] {'p'}));
                Tally tally = new Tally();
                try (RowScan scan = store.scan(tally)) {
                    while (scan.step(1)) {
                        assertThat(store.pollDamage()).isFalse();
                    }
                    assertThat(tally.counts).isEqualTo(expected());
                } catch (UncheckedIOException damage) {
                    assertThat(store.pollDamage()).isTrue();
                    noticed++;
                }
                file.write(at, ByteBuffer.wrap(new byte[] {'r'}));
            }
            assertThat(noticed).as("the rows, and keys of inner pages").isGreaterThan(400);
        }
    }

    @Test
    void damageToARootPageIsFoundAlthoughThePageIsInMemory() throws IOException {
        try (StateStore store = empty()) {
            write(store, StateTable.ZNODES, "row", "the only value");
            store.commit();
            store.verifyRoots();
            FileSystemPort.OpenFile file = files.open(store.fileName());
            file.write(
                    new String(file.read(0, (int) file.size()), ISO_8859_1).indexOf("the only value"),
                    ByteBuffer.allocate(1));

            assertThatThrownBy(store::verifyRoots).isInstanceOf(DamagedStateException.class);
        }
    }

    @Test
    void pagesStaySmallWithoutAPageCache() throws IOException {
        assertThat(new StateFile("file", files.create("file")).getMaxPageSize()).isEqualTo(4_096);
    }

    private Map<String, Integer> expected() {
        return rows.entrySet().stream().collect(Collectors.toMap(Object::toString, row -> 1));
    }

    private void append(StateStore store) throws IOException {
        for (int i = 0; i < 10; i++) {
            write(store, StateTable.UNDO, "row-" + (1_000 + zxid), "v");
        }
        store.commit();
    }

    private void change(StateStore store, SplittableRandom random, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            StateTable table = TABLES.get(random.nextInt(TABLES.size()));
            String key = "row-" + random.nextInt(KEYS);
            if (random.nextInt(3) == 0) {
                rows.remove(table + key);
                store.stage(delta(++zxid, remove(table, key)));
            } else {
                write(store, table, key, zxid + "v".repeat(random.nextInt(10) == 0 ? 1_000 : 50));
            }
        }
        store.commit();
    }

    private void write(StateStore store, StateTable table, String key, String value) throws IOException {
        rows.put(table + key, value);
        byte[] bytes = value.getBytes(UTF_8);
        store.stage(delta(
                ++zxid, new StateChange(table, key, out -> out.writeRaw(bytes, 0, bytes.length), bytes.length, false)));
    }

    private StateStore empty() throws IOException {
        MvStateStores stores = new MvStateStores(files, new PeerId(1));
        return stores.open(stores.receive().finish(StateStoreContract.meta(0)));
    }
}
