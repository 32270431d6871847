package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.RowScan;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.value.BlobRef;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The mark phase of blob compaction, which finds the blobs that are still referenced. It scans the latest checkpoint,
 * and then any old state files that were kept for the operator, one chunk of rows at a time.
 */
final class BlobMarker implements Closeable {
    private static final int CHUNK_BYTES = 256 << 10;

    private final StateDirectory states;
    private final Iterator<String> keptFiles;
    private final BlobRefCollector blobRefs = new BlobRefCollector();
    private RowScan scan;
    private boolean scanning = true;

    /** The blobs that the current state references; null until that state has been scanned. */
    private @Nullable List<BlobRef> inUse;

    private @Nullable StateStore kept;

    BlobMarker(StateStore store, StateDirectory states) throws IOException {
        this.states = states;
        this.keptFiles = states.kept().iterator();
        this.scan = store.scan(blobRefs);
    }

    /** Scans one chunk, and returns whether more steps remain. */
    boolean step() throws IOException {
        try {
            return readNextChunk();
        } catch (UncheckedIOException unreadable) {
            return skipUnreadable(Objects.requireNonNull(unreadable.getCause()));
        } catch (DamagedStateException | DataDirectoryException unreadable) {
            return skipUnreadable(unreadable);
        }
    }

    private boolean readNextChunk() throws IOException {
        if (scanning && scan.step(CHUNK_BYTES)) {
            return true;
        }
        inUse = inUse == null ? List.copyOf(blobRefs.sorted()) : inUse;
        close();
        if (!keptFiles.hasNext()) {
            return false;
        }
        StateStore next = states.open(keptFiles.next());
        kept = next;
        scan = next.scan(blobRefs);
        scanning = true;
        return true;
    }

    /**
     * Handles a read error. In an old state file that was kept for the operator, the rest of the file is skipped, and
     * the blobs found so far stay marked. An error in the current state is rethrown.
     */
    private boolean skipUnreadable(IOException unreadable) throws IOException {
        if (inUse == null) {
            throw unreadable;
        }
        scanning = false;
        return true;
    }

    /** Returns the referenced blobs that the scan found, sorted. Call only after {@link #step} has returned false. */
    List<BlobRef> needed() {
        return blobRefs.sortedSoFar();
    }

    /**
     * Whether the current state references the blob. False if the only reference is in an old state file that was kept
     * for the operator to inspect.
     */
    boolean isInUse(BlobRef name) {
        return Collections.binarySearch(Objects.requireNonNull(inUse), name) >= 0;
    }

    long rowBytes() {
        return blobRefs.rowBytes();
    }

    @Override
    public void close() throws IOException {
        try (StateStore closing = kept) {
            kept = null;
            scan.close();
        }
    }
}
