package io.fluxkeeper.core.store;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.Closeable;
import java.io.IOException;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.Page;
import org.jspecify.annotations.Nullable;

/** Walks MVStore's pages itself, because a cursor cannot skip a damaged one. */
final class MvSalvage implements StateSalvage {

    /** A damaged pointer can form a cycle; no real tree is this deep. */
    private static final int DEPTH_MAX = 32;

    private final String name;
    private final PeerId peer;
    private final Closeable owned;
    /** Null if the file does not open at all. */
    private final @Nullable MVStore store;

    /** @param owned closed with this, since the file may be shared with a store in use */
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
                // The keys of child i are below key i.
                if (child == page.getKeyCount() || page.getKey(child).compareTo(from) > 0) {
                    walk(unlessDamaged(() -> page.getChildPage(child)), depth + 1, from, rows);
                }
            }
        }
    }

    private interface Read<T> {
        T run() throws IOException;
    }

    /** What MVStore throws depends on which bit was flipped: it even allocates whatever a damaged length says. */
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
