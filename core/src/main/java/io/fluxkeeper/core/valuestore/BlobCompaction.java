package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.journal.BlobFile;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.BlobWriter;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.value.BlobRef;
import java.io.Closeable;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One round of blob compaction, in short steps: marks the blobs that a checkpoint references, copies the live blobs out
 * of sparse files, and deletes those files.
 *
 * <p>The checkpoint that the round scans is called the marked checkpoint. Any newer state references only marked blobs
 * and blobs written later. The round copies the marked blobs. The later blobs are safe too, because the round deletes
 * only files that were trimmed from the journal before it began.
 *
 * <p>A state older than the marked checkpoint matters in two cases. First, a reader may still be using it; that reader
 * has a hold, which protects the state's blobs from deletion. Second, startup falls back to the previous checkpoint if
 * the latest one is damaged. The round therefore deletes nothing until another checkpoint has followed the marked one.
 */
final class BlobCompaction implements Closeable {
    /** Blobs are copied only while the free disk space is at least this multiple of their size. */
    private static final int FREE_SPACE_FACTOR = 2;

    /** Commits a new checkpoint. */
    @FunctionalInterface
    interface Commit {
        void run() throws IOException;
    }

    private final StateStore store;
    private final BlobFiles values;
    private final Commit commit;
    private final StateMeta marked;
    private final Predicate<BlobFile> deletable;
    private final BlobMarker marking;
    private final BlobWriter writer;
    private final Set<BlobFile> toDelete = new HashSet<>();
    private List<BlobRef> needed = List.of();

    /** The files left to compact; null during the mark phase. */
    private @Nullable Iterator<CompactionPlanner.Use> chosen;

    BlobCompaction(StateStore store, BlobStateStores stores, Commit commit) throws IOException {
        this.store = store;
        this.values = stores.values;
        this.commit = commit;
        this.marked = store.meta();
        Set<BlobFile> compactable = stores.compactableFiles();
        this.deletable = values.holds().neededByCurrentReaders().negate().and(compactable::contains);
        this.marking = new BlobMarker(store, stores.states);
        this.writer = values.writer();
    }

    /** Runs one short step, and returns whether more steps remain. */
    boolean step() throws IOException {
        if (chosen != null) {
            compact(chosen.next());
        } else if (!marking.step()) {
            choose();
        }
        return chosen == null || chosen.hasNext();
    }

    private void choose() throws IOException {
        needed = marking.needed();
        List<CompactionPlanner.Use> uses = CompactionPlanner.of(values, deletable, needed);
        uses.forEach(use -> toDelete.add(use.file()));
        chosen = uses.iterator();
        if (!uses.isEmpty() && store.meta().equals(marked)) {
            // If the latest checkpoint is damaged, startup falls back to the previous one. Commit again, so that the
            // fallback is the checkpoint that this round scanned. An older checkpoint could reference blobs that this
            // round deletes.
            commit.run();
        }
    }

    private void compact(CompactionPlanner.Use use) throws IOException {
        if (use.needed() > 0 && values.freeBytes() < FREE_SPACE_FACTOR * use.needed()) {
            toDelete.remove(use.file());
            return;
        }
        BitSet inFile = use.file().mayContain(needed);
        boolean saved = true;
        for (int i = inFile.nextSetBit(0); i >= 0; i = inFile.nextSetBit(i + 1)) {
            saved &= save(needed.get(i));
        }
        writer.publish();
        if (saved) {
            values.delete(use.file());
        } else {
            toDelete.remove(use.file());
        }
    }

    /**
     * Copies a blob to a new file, unless one of the files that will remain already has an intact copy.
     *
     * @return false if the blob is damaged; its file then stays until the blob is repaired or no longer needed
     */
    private boolean save(BlobRef ref) throws IOException {
        byte[] bytes = new byte[ref.length()];
        BlobFiles.Found elsewhere = values.read(ref, bytes, toDelete);
        BlobFiles.Found best = elsewhere == BlobFiles.Found.WHOLE ? elsewhere : values.read(ref, bytes);
        if (best != elsewhere) {
            writer.add(ref, best == BlobFiles.Found.WHOLE ? bytes : new byte[0]);
        } else if (best == BlobFiles.Found.NOTHING && marking.isInUse(ref)) {
            values.damage().unreadable(ref);
            return false;
        }
        return true;
    }

    /** The total size in bytes of the rows that the mark phase has read. */
    long rowBytes() {
        return marking.rowBytes();
    }

    @Override
    public void close() throws IOException {
        try (marking) {
            writer.close();
        }
    }
}
