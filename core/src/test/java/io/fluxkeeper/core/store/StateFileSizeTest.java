package io.fluxkeeper.core.store;

import static io.fluxkeeper.core.store.StateStoreContract.delta;
import static io.fluxkeeper.core.store.StateStoreContract.put;
import static io.fluxkeeper.core.store.StateStoreContract.remove;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.state.StateDigest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk usage of a state file under ongoing writes. */
class StateFileSizeTest {
    private static final int ROWS = 3_000;
    private static final int ROW_BYTES = 1_000;
    private static final long STATE_BYTES = (long) ROWS * ROW_BYTES;

    private final FaultyFiles files = new FaultyFiles();
    private final SplittableRandom random = new SplittableRandom(7);
    private long zxid;

    /** A scaled-down version of an hour of 500 scattered writes per second. */
    @Test
    void scatteredWritesLeaveAFileOfAtMostThreeTimesTheState() throws IOException {
        try (StateStore store = filled()) {
            long largest = 0;
            for (int commit = 0; commit < 150; commit++) {
                overwrite(store, 100);
                store.commit();
                largest = Math.max(largest, fileBytes(store));
            }
            assertThat(largest).isLessThanOrEqualTo(3 * STATE_BYTES);
        }
    }

    /** A leaf of these rows takes 1.5 kB. Compacting half-full chunks doubles that, and half a leaf is allowed for the pages above. */
    @Test
    void aScatteredWriteCostsAboutTwoLeavesInTheSteadyState() throws IOException {
        int rows = 50_000;
        IntFunction<StateChange> row =
                i -> put(StateTable.ZNODES, "/instances/instance-" + (rows + i), "v".repeat(160));
        try (StateStore store = empty()) {
            write(store, IntStream.range(0, rows).mapToObj(row).toList(), 5_000);
            write(store, random.ints(15_000, 0, rows).mapToObj(row).toList(), 100);
            long before = files.bytesWritten();

            write(store, random.ints(5_000, 0, rows).mapToObj(row).toList(), 100);

            assertThat((files.bytesWritten() - before) / 5_000).isLessThan(3_750);
        }
    }

    private void write(StateStore store, List<StateChange> changes, int perCommit) throws IOException {
        for (StateChange change : changes) {
            store.stage(delta(++zxid, change));
            if (zxid % perCommit == 0) {
                store.commit();
            }
        }
    }

    @Test
    void aReaderNeedsNoCopyWhileLittleChanges() throws IOException {
        try (StateStore store = filled();
                StateStore.Pin pin = store.pin()) {
            List<String> filesBefore = files.list();
            overwrite(store, 200);
            store.commit();

            assertThat(store.idleStep()).isFalse();
            assertThat(files.list()).isEqualTo(filesBefore);
        }
    }

    /** The reader takes one small chunk per checkpoint. */
    @Test
    void aSlowReaderGetsItsCheckpointWithoutGrowingTheFile() throws IOException {
        try (StateStore store = filled()) {
            StateDigest expected = new StateDigest();
            expected.accept(store.read(StateTable.ZNODES, "", Integer.MAX_VALUE));
            List<String> filesBefore = files.list();
            try (StateStore.Pin pin = store.pin()) {
                Iterator<StateChunk> chunks = pin.chunks(10_000);
                StateDigest read = new StateDigest();
                for (int commit = 0; commit < 50; commit++) {
                    read.accept(chunks.next());
                    overwrite(store, 100);
                    store.commit();
                    assertThat(fileBytes(store)).isLessThanOrEqualTo(3 * STATE_BYTES);
                }
                chunks.forEachRemaining(read::accept);
                assertThat(read.value()).isEqualTo(expected.value());
            }
            assertThat(files.list()).isEqualTo(filesBefore);
        }
    }

    @Test
    void fileShrinksAfterDeletionsWithoutFurtherWrites() throws IOException {
        try (StateStore store = filled()) {
            for (int row = 0; row < ROWS; row++) {
                if (row % 50 != 0) {
                    store.stage(delta(++zxid, remove(StateTable.ZNODES, "/row-" + row)));
                }
            }
            commitWhileItHelps(store);
            assertThat(fileBytes(store)).isLessThanOrEqualTo(1 << 20);
        }
    }

    /** Each chunk of the burst has 28 MB of undo blocks that stay, which is more than any write buffer, and 56 MB that the next one replaces. */
    @Test
    void chunksOfAnySizeAreCompacted(@TempDir Path directory) throws IOException {
        String block = "v".repeat(250_000);
        MvStateStores stores = new MvStateStores(new DiskFiles(directory), new PeerId(1));
        try (StateStore store = stores.open(stores.receive().finish(StateStoreContract.meta(0)))) {
            int commits = 3;
            int blocks = 112;
            for (int commit = 0; commit < commits; commit++) {
                for (int row = 0; row < 2 * blocks; row++) {
                    store.stage(delta(++zxid, put(StateTable.ZNODES, "/row-" + row, block)));
                }
                for (int row = 0; row < blocks; row++) {
                    store.stage(delta(++zxid, put(StateTable.UNDO, "u" + (10_000 + zxid), block)));
                }
                store.commit();
            }
            for (int row = 0; row < 2 * blocks; row++) {
                store.stage(delta(++zxid, remove(StateTable.ZNODES, "/row-" + row)));
            }

            commitWhileItHelps(store);

            assertThat(Files.size(directory.resolve(store.fileName()))).isLessThan(commits * 28_000_000L * 5 / 2);
            List<Integer> lengths = new ArrayList<>();
            store.load((table, key, value) -> lengths.add(value.length));
            assertThat(lengths).hasSize(commits * blocks).allMatch(length -> length >= block.length());
        }
    }

    /** The rows that stay are spread over one chunk, which is larger than a commit may move. */
    @Test
    void aFileShrinksUnderWritesAndIsThenLeftAlone() throws IOException {
        int rows = 40_000;
        int kept = rows / 4;
        try (StateStore store = empty()) {
            write(
                    store,
                    IntStream.range(0, rows)
                            .mapToObj(row -> put(StateTable.ZNODES, "/row-" + (rows + row), value()))
                            .toList(),
                    rows);
            write(
                    store,
                    IntStream.range(0, rows)
                            .filter(row -> row % 400 >= 100)
                            .mapToObj(row -> remove(StateTable.ZNODES, "/row-" + (rows + row)))
                            .toList(),
                    kept);
            List<StateChange> trickle = Collections.nCopies(40, put(StateTable.ZNODES, "/busy", value()));

            write(store, trickle, 1);
            long before = files.bytesWritten();
            write(store, trickle, 1);

            assertThat(fileBytes(store)).isLessThan(3L * kept * ROW_BYTES);
            assertThat((files.bytesWritten() - before) / trickle.size()).isLessThan(50_000);
        }
    }

    @Test
    void aCrashAfterAnyStepOfCompactionLosesNoRow() throws IOException {
        for (int steps = 1; steps <= 8; steps++) {
            String name;
            long digest;
            try (StateStore store = mostlyDeleted()) {
                name = store.fileName();
                digest = digestOf(store);
                for (int step = 0; step < steps; step++) {
                    store.commit();
                }
            }
            files.crash(random);

            try (StateStore store = new MvStateStores(files, new PeerId(1)).open(name)) {
                assertThat(digestOf(store)).as("after %d steps", steps).isEqualTo(digest);
            }
            files.delete(name);
        }
    }

    @Test
    void damageThatOnlyCompactionMeetsIsReportedAndFailsNoCheckpoint() throws IOException {
        try (StateStore store = mostlyDeleted()) {
            try (FileSystemPort.OpenFile file = files.open(store.fileName())) {
                file.write(STATE_BYTES / 4, ByteBuffer.allocate((int) STATE_BYTES / 2));
            }

            write(store, Collections.nCopies(10, put(StateTable.SESSIONS, "1", "session")), 1);

            assertThat(store.pollDamage()).isTrue();
            assertThat(store.needsCompaction()).isFalse();
        }
    }

    @Test
    void compactionWaitsUntilTheDiskHasRoomForTheCopies() throws IOException {
        try (StateStore store = mostlyDeleted()) {
            long before = fileBytes(store);
            files.setFreeBytes(STATE_BYTES / 5);
            commitWhileItHelps(store);
            assertThat(fileBytes(store)).isBetween(before, before + 100_000);

            files.setFreeBytes(10 * STATE_BYTES);
            overwrite(store, 1);
            commitWhileItHelps(store);
            assertThat(fileBytes(store)).isLessThan(STATE_BYTES * 3 / 4);
        }
    }

    /** A quarter of the rows is left, in runs that are spread over one chunk. */
    private StateStore mostlyDeleted() throws IOException {
        StateStore store = filled();
        for (int row = 0; row < ROWS; row++) {
            if (row % 200 >= 50) {
                store.stage(delta(++zxid, remove(StateTable.ZNODES, "/row-" + row)));
            }
        }
        store.commit();
        return store;
    }

    private static long digestOf(StateStore store) throws IOException {
        StateDigest digest = new StateDigest();
        digest.accept(store.read(StateTable.ZNODES, "", Integer.MAX_VALUE));
        return digest.value();
    }

    /** The remaining rows are at the end of the file, in chunks that are fully in use. */
    @Test
    void compactionMovesTheNewestRowsIntoFreedSpace() throws IOException {
        try (StateStore store = filled()) {
            for (int row = ROWS; row < ROWS + 300; row++) {
                store.stage(delta(++zxid, put(StateTable.ZNODES, "/row-" + row, value())));
            }
            store.commit();
            for (int row = 0; row < ROWS; row++) {
                store.stage(delta(++zxid, remove(StateTable.ZNODES, "/row-" + row)));
            }
            commitWhileItHelps(store);
            assertThat(fileBytes(store)).isLessThanOrEqualTo(1 << 20);
        }
    }

    private static void commitWhileItHelps(StateStore store) throws IOException {
        int commits = 0;
        do {
            store.commit();
            assertThat(++commits).isLessThan(100);
        } while (store.needsCompaction());
    }

    private StateStore empty() throws IOException {
        MvStateStores stores = new MvStateStores(files, new PeerId(1));
        return stores.open(stores.receive().finish(StateStoreContract.meta(0)));
    }

    private StateStore filled() throws IOException {
        StateStore store = empty();
        for (int row = 0; row < ROWS; row++) {
            store.stage(delta(++zxid, put(StateTable.ZNODES, "/row-" + row, value())));
        }
        store.commit();
        return store;
    }

    private void overwrite(StateStore store, int rows) throws IOException {
        for (int i = 0; i < rows; i++) {
            store.stage(delta(++zxid, put(StateTable.ZNODES, "/row-" + random.nextInt(ROWS), value())));
        }
    }

    private String value() {
        return String.valueOf((char) ('a' + random.nextInt(26))).repeat(ROW_BYTES);
    }

    private long fileBytes(StateStore store) throws IOException {
        try (FileSystemPort.OpenFile file = files.open(store.fileName())) {
            return file.size();
        }
    }
}
