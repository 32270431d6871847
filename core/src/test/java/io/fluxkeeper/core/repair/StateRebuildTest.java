package io.fluxkeeper.core.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.windows.WindowsFileSystem;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Real MVStore files, damaged on the disk while they are open. */
class StateRebuildTest {

    private static final int ROWS = 3_000;
    private static final int BLOCK = 4_096;

    @RegisterExtension
    final WindowsFileSystem windows = new WindowsFileSystem();

    @TempDir
    private Path directory;

    private final List<Peer> peers = new ArrayList<>();

    private record Peer(Path file, MvStateStores stores, StateStore store, RepairSource source) {

        void overwrite(String text, int offset, byte[] bytes) throws IOException {
            int at = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).indexOf(text);
            assertThat(at).isPositive();
            try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                out.seek(at + offset);
                out.write(bytes);
            }
        }

        void damageRow(int row) throws IOException {
            overwrite("<" + row + ">", 0, new byte[1]);
        }

        /** Also destroys the headers of several pages. */
        void zeroBlocksAt(int row) throws IOException {
            overwrite("<" + row + ">", 0, new byte[2 * BLOCK]);
        }
    }

    @AfterEach
    void close() throws IOException {
        for (Peer peer : peers) {
            peer.store.close();
        }
    }

    @Test
    void corruptRowsAndPagesAreRebuiltFromAnyPeerWithACopy() throws IOException {
        Peer first = peer(1, rows());
        Peer second = peer(1, rows());
        Peer third = peer(1, rows());
        first.damageRow(0);
        first.zeroBlocksAt(1_000);
        first.damageRow(ROWS - 1);
        second.damageRow(1_010);
        second.damageRow(ROWS - 1);
        third.damageRow(0);
        third.damageRow(1_011);
        third.zeroBlocksAt(2_000);

        for (Peer peer : peers) {
            assertThat(rebuilt(peer)).isEqualTo(rows());
        }
    }

    @Test
    void theDigestChoosesAmongRowsOfOtherCheckpoints() throws IOException {
        Peer damaged = peer(2, rows());
        peer(1, rowsWithChanged(10));
        peer(3, rowsWithChanged(2_000));
        damaged.damageRow(10);
        damaged.damageRow(2_000);

        assertThat(rebuilt(damaged)).isEqualTo(rows());
    }

    @Test
    void aRowThatIsDamagedEverywhereInDifferentPlacesIsSpliced() throws IOException {
        for (int offset : List.of(10, 20, 30)) {
            peer(1, rows()).overwrite("<77>", offset, new byte[2]);
        }

        assertThat(rebuilt(peers.get(0))).isEqualTo(rows());
    }

    @Test
    void rebuildFailsAndLeavesNoFileIfTheOnlyOtherCopyOfARowDiffers() throws IOException {
        Peer damaged = peer(1, rows());
        peer(2, rowsWithChanged(10));
        damaged.damageRow(10);

        assertThat(rebuilt(damaged)).isNull();
        assertThat(damaged.file.getParent().toFile().list()).hasSize(1);
    }

    @Test
    void corruptionFoundByASnapshotTransferIsReportedOnce() throws IOException {
        Peer peer = peer(1, rows());
        peer.damageRow(2_000);
        assertThat(peer.store.pollDamage()).isFalse();

        try (StateStore.Pin pin = peer.store.pin()) {
            assertThatThrownBy(() -> pin.chunks(1_000).forEachRemaining(chunk -> {}))
                    .hasCauseInstanceOf(DamagedStateException.class);
        }

        assertThat(peer.store.pollDamage()).isTrue();
        assertThat(peer.store.pollDamage()).isFalse();
    }

    private static TreeMap<String, String> rows() {
        TreeMap<String, String> rows = new TreeMap<>();
        for (int row = 0; row < ROWS; row++) {
            rows.put(keyOf(row), "<" + row + ">" + "x".repeat(40));
        }
        return rows;
    }

    private static TreeMap<String, String> rowsWithChanged(int row) {
        TreeMap<String, String> rows = rows();
        rows.put(keyOf(row), "changed");
        return rows;
    }

    private static String keyOf(int row) {
        return "key%05d".formatted(row);
    }

    private Peer peer(int checkpoint, TreeMap<String, String> rows) throws IOException {
        PeerId id = new PeerId(peers.size() + 1);
        DiskFiles files = new DiskFiles(windows.wrapPath(directory).resolve("peer-" + id));
        MvStateStores stores = new MvStateStores(files, id);
        StateChunk chunk = StateChunk.of(
                StateTable.ZNODES,
                List.copyOf(rows.keySet()),
                rows.values().stream()
                        .map(value -> value.getBytes(StandardCharsets.UTF_8))
                        .toList());
        StateDigest digest = new StateDigest();
        digest.accept(chunk);
        StateStores.StateReceiver receiver = stores.receive();
        receiver.accept(chunk);
        StateStore store = stores.open(receiver.finish(new StateMeta(Zxid.of(1, checkpoint), 0, digest.value())));
        RepairResponder responder = new RepairResponder(files, stores, id, 10_000);
        Peer peer = new Peer(
                files.path(store.fileName()), stores, store, new RepairSource(call -> responder.answer(store, call)));
        peers.add(peer);
        return peer;
    }

    private @Nullable Map<String, String> rebuilt(Peer base) throws IOException {
        List<StateCopy> copies = new ArrayList<>();
        for (Peer peer : peers) {
            copies.addAll(peer.source.states());
        }
        String name = new StateRebuild(copies.get(peers.indexOf(base)), base.store.meta(), copies).into(base.stores);
        if (name == null) {
            return null;
        }
        Map<String, String> rows = new TreeMap<>();
        try (StateStore store = base.stores.open(name)) {
            store.load((table, key, row) -> rows.put(key, new String(row, StandardCharsets.UTF_8)));
        }
        return rows;
    }
}
