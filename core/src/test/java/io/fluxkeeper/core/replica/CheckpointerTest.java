package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.replica.contract.CheckpointBounds;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.store.RowScan;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The blocks of the change log and the undo log are flushed to the real state file ahead of the rows. */
class CheckpointerTest {
    private static final CheckpointBounds FEW_BYTES = new CheckpointBounds(1_000, 1_000, 2_000, 1 << 20);
    private static final CheckpointBounds UNDO_BOUNDS = new CheckpointBounds(1_000, 1_000, 6_000, 1 << 20);
    private static final int WRITES = 40;

    private final FaultyFiles files = new FaultyFiles();

    /** Creates a peer whose checkpoint contains its last writes only as far as they were flushed. */
    private SinglePeerOnDisk busyPeer(CheckpointBounds bounds) throws IOException {
        return busyPeer(new SinglePeerOnDisk(files, false, 0, bounds));
    }

    /** The undo log is so small that the writes also drop blocks, including those of the last checkpoint. */
    private SinglePeerOnDisk busyPeerWithUndoLog() throws IOException {
        SinglePeerOnDisk peer =
                new SinglePeerOnDisk(files, false, 0, UNDO_BOUNDS, Map.of(SettingDefinition.UNDO_BYTES_MAX, 8_192L));
        for (int i = 0; i < WRITES; i++) {
            peer.put("/hot", SinglePeerOnDisk.value(0, 100));
        }
        return busyPeer(peer);
    }

    private static SinglePeerOnDisk busyPeer(SinglePeerOnDisk peer) throws IOException {
        peer.put("/hot", new byte[0]);
        peer.commit();
        peer.folded.clear();
        for (int i = 1; i <= WRITES; i++) {
            peer.put("/hot", SinglePeerOnDisk.value(i, 100));
        }
        peer.recovered.store().commit();
        return peer;
    }

    @Test
    void blocksFlushedAheadAreReadableButExcludedFromSnapshotsAndLoads() throws IOException {
        SinglePeerOnDisk peer = busyPeer(FEW_BYTES);
        StateStore store = peer.recovered.store();
        assertThat(peer.folded).isNotEmpty().allMatch(delta -> delta.ahead() != null);
        assertThat(keysAhead(store, StateTable.CHANGES)).hasSizeGreaterThan(WRITES / 2);
        assertCheckpointIsWhole(store);
    }

    @Test
    void undoBlocksGoAheadTooAndLeaveMemoryOnceCommitted() throws IOException {
        SinglePeerOnDisk peer = busyPeerWithUndoLog();
        StateStore store = peer.recovered.store();
        assertThat(peer.folded).hasSizeGreaterThan(1).allMatch(delta -> delta.ahead() != null);
        assertThat(keysAhead(store, StateTable.UNDO)).isNotEmpty();

        StateDelta first = peer.folded.get(0);
        peer.take(new ReplicaInput.StoredAhead(Objects.requireNonNull(first.ahead())));
        List<String> inStoreOnly = new ArrayList<>();
        peer.recovered.state().undo().reportRows(row -> {}, (key, hash) -> inStoreOnly.add(key));
        assertThat(inStoreOnly)
                .containsAnyElementsOf(keysOf(first))
                .doesNotContainAnyElementsOf(keysOf(peer.folded.get(1)));

        assertCheckpointIsWhole(store);
    }

    private static List<String> keysOf(StateDelta delta) {
        return delta.changes().stream().map(StateChange::key).toList();
    }

    private static List<String> keysAhead(StateStore store, StateTable table) throws IOException {
        return store.read(table, Objects.requireNonNull(store.meta().endOf(table)), 1 << 20)
                .keys();
    }

    /** Checks a snapshot, a scan, and a start after a crash. */
    private void assertCheckpointIsWhole(StateStore store) throws IOException {
        StateDigest sent = new StateDigest();
        store.pin().chunks(1_000).forEachRemaining(sent::accept);
        assertThat(sent.value()).isEqualTo(store.meta().digest());

        StateDigest scanned = new StateDigest();
        try (RowScan scan = store.scan((table, key, row) -> scanned.replace(table, key, null, row))) {
            assertThat(Stream.generate(() -> scan.step(1_000)).limit(1_000)).contains(false);
        }
        assertThat(scanned.value()).isEqualTo(store.meta().digest());

        for (int start = 0; start < 2; start++) { // the second start checks the result of the first
            files.crash(new SplittableRandom(start));
            SinglePeerOnDisk again = new SinglePeerOnDisk(files, false);
            assertThat(again.recovered.log().note()).isEmpty();
            assertThat(again.get("/hot")).isEqualTo(SinglePeerOnDisk.value(WRITES, 100));
            again.commit();
        }
    }

    @ParameterizedTest
    @CsvSource({"20, 1000000", "1000, 2000"})
    void dirtyRowsAreFlushedAtTheRowLimitOrJournalByteLimit(int rowsMax, long loggedBytesMax) throws IOException {
        assertThat(busyPeer(new CheckpointBounds(0, rowsMax, 1 << 20, loggedBytesMax)).folded)
                .hasSizeBetween(2, 4);
    }

    /** Here a tree is large above 256 znodes, and a tick is one flush interval. */
    @ParameterizedTest
    @CsvSource({"300, 1", "100, 0"})
    void aLargeTreeGetsSmallCommitsAgainSoonAfterABurst(int znodes, int flushes) throws IOException {
        int fewRows = 8;
        SinglePeerOnDisk peer =
                new SinglePeerOnDisk(files, false, 0, new CheckpointBounds(fewRows, 10_000, 1 << 20, 1 << 20));
        for (int i = 0; i < znodes; i++) {
            peer.put("/n" + i, new byte[1]);
        }
        peer.folded.clear();
        while (peer.folded.isEmpty()) {
            tick(peer);
        }
        peer.folded.clear();

        for (int i = 0; i < 2 * fewRows; i++) {
            peer.put("/n" + i, new byte[2]);
        }
        tick(peer);
        assertThat(peer.folded).as("the rate looks high").isEmpty();
        tick(peer);

        assertThat(peer.folded).hasSize(flushes).allMatch(delta -> delta.rowsMax() == 2 * fewRows);
    }

    private static void tick(SinglePeerOnDisk peer) throws IOException {
        peer.take(new ReplicaInput.Consensus(new Input.Tick()));
    }
}
