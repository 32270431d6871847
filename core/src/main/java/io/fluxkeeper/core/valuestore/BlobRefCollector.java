package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.store.BlockPlaceholder;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.RowScan;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.undo.UndoLog;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.watch.ChangeBlock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the blob references found in the rows of a stored state. */
public final class BlobRefCollector implements RowScan.Visitor {
    private final List<BlobRef> refs = new ArrayList<>();
    private long rowBytes;

    /**
     * Describes the first malformed row. The error is deferred to {@link #sorted}, so that the state loader can report
     * its more precise error first.
     */
    private @Nullable String firstError;

    @Override
    public void accept(StateTable table, String key, byte[] row) {
        rowBytes += row.length;
        try {
            collect(table, key, row);
        } catch (MalformedBytesException | IndexOutOfBoundsException e) {
            firstError = firstError != null
                    ? firstError
                    : "row " + table.keyOf(key) + " of " + table + ": " + e.getMessage();
        }
    }

    private void collect(StateTable table, String key, byte[] row) {
        if (table == StateTable.CHANGES && !BlockPlaceholder.matches(row)) {
            ChangeBlock.forEachBlobRef(row, refs::add);
        } else if (table == StateTable.UNDO && !BlockPlaceholder.matches(row)) {
            UndoLog.forEachBlobRef(key, row, refs::add);
        } else if (table == StateTable.ZNODES) {
            BlobRef name = Znode.blobRefOf(row);
            if (name != null) {
                refs.add(name);
            }
        }
    }

    /** The total size of the rows visited. */
    public long rowBytes() {
        return rowBytes;
    }

    /**
     * Returns the distinct blob references in log order, which mostly matches their order on disk. The list is valid
     * only until this collector visits another row.
     */
    public List<BlobRef> sorted() throws DamagedStateException {
        if (firstError != null) {
            throw new DamagedStateException(firstError);
        }
        return sortedSoFar();
    }

    /** Like {@link #sorted}, but ignores malformed rows. */
    public List<BlobRef> sortedSoFar() {
        Collections.sort(refs);
        int distinct = 0;
        for (int i = 0; i < refs.size(); i++) {
            if (distinct == 0 || refs.get(i).compareTo(refs.get(distinct - 1)) != 0) {
                refs.set(distinct++, refs.get(i));
            }
        }
        refs.subList(distinct, refs.size()).clear();
        return refs;
    }
}
