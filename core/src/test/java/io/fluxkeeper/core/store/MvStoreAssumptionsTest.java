package io.fluxkeeper.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.Page;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Holds MVStore to what {@code core/docs/internals/storage.md} says that the store relies on. */
class MvStoreAssumptionsTest {
    private final FaultyFiles files = new FaultyFiles();
    private final SplittableRandom random = new SplittableRandom(1);

    /** One letter for each change of the file: Chunk, Header, Sync or Truncation. */
    private final StringBuilder operations = new StringBuilder();

    private StateFile file;
    private MVStore store;
    private BalancedMap map;

    @BeforeEach
    void open() throws IOException {
        file = new StateFile("state", new Recorded(files.create("state"), operations));
        store = MvStateStore.mvStore(file);
        map = MvStateStore.openMap(store, "rows");
        operations.setLength(0);
    }

    @Test
    void onlyACommitWrites() {
        byte[] value = new byte[1 << 20];
        for (int i = 0; i < 100; i++) {
            map.put("key " + i, value);
        }

        assertThat(store.getUnsavedMemory()).isGreaterThan(50 << 20);
        assertThat(store.getAutoCommitDelay()).isZero();
        store.closeImmediately();
        assertThat(operations).isEmpty();
    }

    @Test
    void aCommitWritesOneChunkAndThenTheHeaderAndTruncatesOnlyAfterASync() {
        for (int round = 0; round < 100; round++) {
            changeRows(round % 10 == 0 ? 200 : 1);
            commit();
            assertThat(header().version()).isEqualTo(store.getCurrentVersion());
        }

        assertThat(operations).matches("(CSH(ST)?)+").contains("T");
    }

    @Test
    void ourHeaderIsEncodedLikeMvStores() {
        changeRows(1);
        commit();

        assertThat(header().encode()).isEqualTo(ByteBuffer.wrap(files.bytes("state"), 0, StateFileHeader.BYTES));
    }

    @Test
    void aCommitOverwritesNothingThatThePreviousVersionNeedsAndReusesTheRest() throws IOException {
        changeRows(200);
        commit();
        for (int round = 0; round < 60; round++) {
            ByteBuffer previousHeader = header().encode();
            List<String> previous = rowsOf(map);
            changeRows(1 << random.nextInt(9));
            commit();

            FaultyFiles copy = files.copy();
            FileSystemPort.OpenFile rolledBack = copy.open("state");
            rolledBack.write(0, previousHeader);
            MVStore opened = MvStateStore.mvStore(new StateFile("state", rolledBack));
            assertThat(rowsOf(MvStateStore.openMap(opened, "rows"))).isEqualTo(previous);
        }
        assertThat(file.size()).isLessThan(files.bytesWritten() / 3);
    }

    @Test
    void aPinnedVersionIsNotOverwritten() {
        changeRows(200);
        commit();
        List<String> expected = rowsOf(map);
        store.registerVersionUsage();
        MVMap<String, byte[]> pinned = map.openVersion(store.getCurrentVersion());

        for (int round = 0; round < 10; round++) {
            changeRows(500);
            commit();
        }

        assertThat(rowsOf(pinned)).isEqualTo(expected);
    }

    @Test
    void onlyASplitOfTheRootDeepensATree() {
        for (int step = 0; step < 600; step++) {
            int depthBefore = depthOf(map.getRootPage());
            int childrenBefore = map.getRootPage().getRawChildPageCount();
            // Long keys make small pages, so that the root splits often.
            String key = random.nextInt(60) + "-".repeat(600);
            if (step / 100 % 2 == 0) {
                map.put(key, new byte[0]);
            } else {
                map.remove(map.isEmpty() ? key : Objects.requireNonNullElse(map.ceilingKey(key), map.firstKey()));
            }

            boolean split = childrenBefore != 2 && map.getRootPage().getRawChildPageCount() == 2;
            assertThat(depthOf(map.getRootPage())).isLessThanOrEqualTo(depthBefore + (split ? 1 : 0));
        }
    }

    private static int depthOf(Page<String, byte[]> page) {
        int depth = 0;
        for (int child = 0; child < page.getRawChildPageCount(); child++) {
            depth = Math.max(depth, 1 + depthOf(page.getChildPage(child)));
        }
        return depth;
    }

    private void changeRows(int count) {
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[300];
            random.nextBytes(value);
            map.put("key " + random.nextInt(100), value);
        }
    }

    private void commit() {
        file.forceHeaderWrite();
        store.commit();
    }

    private StateFileHeader header() {
        return Objects.requireNonNull(StateFileHeader.read(ByteBuffer.wrap(files.bytes("state"))));
    }

    private static List<String> rowsOf(MVMap<String, byte[]> rows) {
        List<String> found = new ArrayList<>();
        rows.forEach((key, value) -> found.add(key + "=" + Arrays.hashCode(value)));
        return found;
    }

    private record Recorded(FileSystemPort.OpenFile file, StringBuilder operations) implements FileSystemPort.OpenFile {
        @Override
        public void write(long position, ByteBuffer bytes) throws IOException {
            operations.append(position == 0 ? 'H' : 'C');
            file.write(position, bytes);
        }

        @Override
        public void force() throws IOException {
            operations.append('S');
            file.force();
        }

        @Override
        public void truncate(long size) throws IOException {
            operations.append('T');
            file.truncate(size);
        }

        @Override
        public byte[] read(long position, int length) throws IOException {
            return file.read(position, length);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
