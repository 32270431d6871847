package io.fluxkeeper.core.store;

import static io.fluxkeeper.core.store.StateFile.BLOCK_BYTES;
import static io.fluxkeeper.core.store.StateStoreContract.delta;
import static io.fluxkeeper.core.store.StateStoreContract.fill;
import static io.fluxkeeper.core.store.StateStoreContract.meta;
import static io.fluxkeeper.core.store.StateStoreContract.put;
import static io.fluxkeeper.core.store.StateStoreContract.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A power failure can leave a chunk's first and last block without one between them. Round n of {@code fill} has zxid 100 * n. */
class TornCheckpointTest {
    private static final int ROWS = 500;

    private final FaultyFiles files = new FaultyFiles();
    private final MvStateStores stores = new MvStateStores(files, new PeerId(1));
    private String name = "";

    @BeforeEach
    void create() throws IOException {
        name = stores.receive().finish(meta(0));
    }

    @Test
    void whicheverBlockIsLostThePreviousCheckpointOpens() throws IOException {
        commit(1, ROWS);
        for (int round = 2; round <= 6; round++) { // the later rounds reuse space
            byte[] before = files.bytes(name);
            commit(round, ROWS);
            byte[] after = files.bytes(name);
            List<Integer> written = writtenBlocks(before, after);
            assertThat(written).hasSizeGreaterThan(2);

            for (int lost : written) {
                restore(torn(before, after, lost));
                assertOpensAt(round - 1);
            }
            restore(after);
        }
    }

    @Test
    void damageToACompletedCheckpointIsReported() throws IOException {
        commit(1, ROWS);
        byte[] before = files.bytes(name);
        commit(2, ROWS);
        int block = writtenBlocks(before, files.bytes(name)).get(1);
        files.zero(name, block * BLOCK_BYTES, (block + 1) * BLOCK_BYTES);

        assertThatThrownBy(() -> assertOpensAt(2)).isInstanceOf(DamagedStateException.class);
    }

    /** A torn chunk can stay at the end of a large file, because MVStore does not truncate less than a hundredth of it. */
    @Test
    void aTornChunkIsNotTakenForTheLaterOneWithItsId() throws IOException {
        commit(1, ROWS);
        byte[] before = files.bytes(name);
        commitSession(2, "x".repeat(3 * BLOCK_BYTES));
        tearSince(before);
        byte[] torn = files.bytes(name);
        restore(before);
        commitSession(2, "whole");
        commit(3, 1);
        try (FileSystemPort.OpenFile file = files.open(name)) {
            file.write(file.size(), ByteBuffer.wrap(torn, before.length, torn.length - before.length));
        }

        try (StateStore store = stores.open(name)) {
            assertThat(store.meta()).isEqualTo(meta(300));
            assertThat(rows(store)).hasSize(ROWS + 1).endsWith("SESSIONS 1=whole");
        }
    }

    /** The new chunk has the id and the position of the damaged one, which the header named. */
    @Test
    void theFirstCheckpointAfterFallingBackCanBeTornToo() throws IOException {
        commit(1, ROWS);
        commit(2, ROWS);
        int newest = (int) header().block() * BLOCK_BYTES;
        files.zero(name, newest, files.bytes(name).length);
        byte[] damaged = files.bytes(name);

        for (int seed = 0; seed < 60; seed++) {
            restore(damaged);
            cutPowerInCommit(3, 1 + seed % 3, seed);
            assertOpensAt(1);
        }
    }

    /** The next checkpoint overwrites the one that the durable header would otherwise still name. */
    @Test
    void aCheckpointThatAKilledProcessLeftInThePageCacheIsMadeDurable() throws IOException {
        for (int round = 1; round <= 4; round++) {
            commit(round, ROWS);
        }
        byte[] start = files.bytes(name);
        for (int seed = 0; seed < 30; seed++) {
            restore(start);
            failCommit(5, 2);
            files.killProcess();
            cutPowerInCommit(6, 1, seed);
            assertOpensAt(5);
        }
    }

    /** Release 0.6.0 continued from a whole chunk that the header did not name, and so overwrote the one that it named. */
    @Test
    void aLaterChunkProvesThatAChunkIsComplete() throws IOException {
        for (int round = 1; round <= 4; round++) {
            commit(round, ROWS);
        }
        byte[] header = Arrays.copyOf(files.bytes(name), StateFileHeader.BYTES);
        commit(5, ROWS);
        byte[] before = files.bytes(name);
        commit(6, ROWS);
        tearSince(before);
        try (FileSystemPort.OpenFile file = files.open(name)) {
            file.write(0, ByteBuffer.wrap(header));
        }

        assertOpensAt(5);
    }

    /** Release 0.1.0 left it to MVStore when to write the header, and a file that only grows never gets one. */
    @Test
    void theNewestChunkOpensIfTheHeaderNamesNone() throws IOException {
        name = "state-1.mv";
        MVStore store = MvStateStore.mvStore(new StateFile(name, files.create(name)));
        MvStateStore.openMap(store, "rows").put("key", new byte[] {7});
        store.commit();
        store.closeImmediately();
        assertThat(header().version()).isZero();

        MVStore again = MvStateStore.mvStore(new StateFile(name, files.open(name)));

        assertThat(MvStateStore.openMap(again, "rows").get("key")).containsExactly(7);
    }

    private void commit(int round, int rows) throws IOException {
        try (StateStore store = stores.open(name)) {
            fill(store, round, rows);
        }
    }

    private void failCommit(int round, int fsync) throws IOException {
        StateStore store = stores.open(name);
        files.failForce(fsync);
        assertThatThrownBy(() -> fill(store, round, ROWS)).hasMessageContaining("Input/output error");
    }

    private void cutPowerInCommit(int round, int fsync, int seed) throws IOException {
        failCommit(round, fsync);
        files.crash(new SplittableRandom(seed));
    }

    private void commitSession(int round, String value) throws IOException {
        try (StateStore store = stores.open(name)) {
            store.stage(delta(100L * round, put(StateTable.SESSIONS, "1", value)));
            store.commit();
        }
    }

    private void tearSince(byte[] before) throws IOException {
        byte[] after = files.bytes(name);
        restore(torn(before, after, writtenBlocks(before, after).get(1)));
    }

    private void assertOpensAt(int round) throws IOException {
        try (StateStore store = stores.open(name)) {
            assertThat(store.meta()).isEqualTo(meta(100L * round));
            assertThat(rows(store)).hasSize(ROWS).allMatch(row -> row.endsWith(" of round " + round));
            store.verifyRoots();
        }
        try (StateSalvage salvage = stores.salvage(name)) {
            assertThat(salvage.meta()).isEqualTo(meta(100L * round));
        }
    }

    private StateFileHeader header() {
        return Objects.requireNonNull(StateFileHeader.read(ByteBuffer.wrap(files.bytes(name))));
    }

    private static List<Integer> writtenBlocks(byte[] before, byte[] after) {
        byte[] old = Arrays.copyOf(before, after.length);
        return IntStream.range(StateFileHeader.BLOCKS, after.length / BLOCK_BYTES)
                .filter(block -> !ByteBuffer.wrap(old, block * BLOCK_BYTES, BLOCK_BYTES)
                        .equals(ByteBuffer.wrap(after, block * BLOCK_BYTES, BLOCK_BYTES)))
                .boxed()
                .toList();
    }

    /** The file before the chunk's fsync, and so before the header's write and any truncation. */
    private static byte[] torn(byte[] before, byte[] after, int lostBlock) {
        byte[] torn = Arrays.copyOf(before, Math.max(before.length, after.length));
        for (int block : writtenBlocks(before, after)) {
            if (block != lostBlock) {
                System.arraycopy(after, block * BLOCK_BYTES, torn, block * BLOCK_BYTES, BLOCK_BYTES);
            }
        }
        return torn;
    }

    private void restore(byte[] content) throws IOException {
        try (FileSystemPort.OpenFile file = files.open(name)) {
            file.truncate(0);
            file.write(0, ByteBuffer.wrap(content));
            file.force();
        }
    }
}
