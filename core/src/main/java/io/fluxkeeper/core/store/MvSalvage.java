package io.fluxkeeper.core.store;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.Closeable;
import java.io.IOException;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.Page;
import org.jspecify.annotations.Nullable;

/**
 * Reads the intact rows of a damaged MVStore file. It walks the pages directly, because a cursor cannot skip a corrupt
 * page.
 */
final class MvSalvage implements StateSalvage {

    /** The depth limit for the walk, in case a corrupt pointer forms a cycle. No valid B-tree is this deep. */
    static final int DEPTH_MAX = 32;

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
        walk(root, 0, range.from(), rows);
        return rows.build();
    }

    private static void walk(@Nullable Page<String, byte[]> page, int depth, String from, RowPage.Builder rows) {
        if (page == null || depth > DEPTH_MAX || depth > 0 && page.isLeaf() && page.getKeyCount() == 0) {
            rows.unreadable();
        } else if (page.isLeaf()) {
            for (int i = 0; i < page.getKeyCount() && !rows.isFull(); i++) {
                rows.row(page.getKey(i), page.getValue(i));
            }
        } else {
            for (int i = 0; i <= page.getKeyCount() && !rows.isFull(); i++) {
                int child = i;
                // Child i holds only keys below separator key i. Skip the child if all those keys lie before the range.
                if (child == page.getKeyCount() || page.getKey(child).compareTo(from) > 0) {
                    walk(unlessDamaged(() -> page.getChildPage(child)), depth + 1, from, rows);
                }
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
