package io.fluxkeeper.core.store;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.Closeable;
import java.io.IOException;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.Page;
import org.jspecify.annotations.Nullable;

/** Reads the intact rows of a damaged MVStore file. */
final class MvSalvage implements StateSalvage {
    private final String name;
    private final PeerId peer;
    private final Closeable owned;
    /** The opened MVStore; null if the file cannot be opened at all. */
    private final @Nullable MVStore store;

    /**
     * Opens a read-only MVStore on the file.
     *
     * @param owned the resource that {@link #close} closes. If a live store is still using the file, the caller passes
     *     a no-op here so that the file stays open
     */
    MvSalvage(String name, PeerId peer, FileSystemPort.OpenFile file, Closeable owned) {
        this.name = name;
        this.peer = peer;
        this.owned = owned;
        this.store = unlessDamaged(() -> MvStateStore.mvStore(new StateFile(name, new ReadOnlyFile(file))));
    }

    @Override
    public @Nullable StateMeta meta() {
        MVStore opened = store;
        return opened == null
                ? null
                : unlessDamaged(() -> MvStateStore.readMeta(
                        MvStateStore.openMap(opened, MvStateStore.META_MAP), name, peer, Integer.MAX_VALUE));
    }

    @Override
    public RowPage read(RowPage.Range range, int bytesMax) {
        RowPage.Builder rows = new RowPage.Builder(range, bytesMax);
        MVStore opened = store;
        String table = range.table().name();
        Page<String, byte[]> root = opened == null
                ? null
                : unlessDamaged(() -> MvStateStore.openMap(opened, table).getRootPage());
        if (root == null) {
            rows.unreadable();
        } else {
            walk(new LeafWalk(root, range.from()), rows);
        }
        return rows.build();
    }

    private static void walk(LeafWalk leaves, RowPage.Builder rows) {
        while (!rows.isFull() && leaves.hasNext()) {
            Page<String, byte[]> leaf = unlessDamaged(leaves::next);
            if (leaf == null) {
                rows.unreadable();
            }
            for (int i = 0; leaf != null && i < leaf.getKeyCount() && !rows.isFull(); i++) {
                rows.row(leaf.getKey(i), leaf.getValue(i));
            }
        }
    }

    private interface Read<T> {
        T run() throws IOException;
    }

    /** Returns null if the read fails. MVStore may throw anything on corrupt data, even {@code OutOfMemoryError}. */
    private static <T> @Nullable T unlessDamaged(Read<T> read) {
        try {
            return read.run();
        } catch (IOException | RuntimeException | AssertionError | OutOfMemoryError damaged) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        try (owned) {
            if (store != null) {
                store.closeImmediately();
            }
        }
    }
}
