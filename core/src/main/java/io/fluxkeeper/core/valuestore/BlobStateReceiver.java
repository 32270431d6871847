package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.journal.BlobWriter;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.value.BlobRef;
import java.io.IOException;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot. The rows must arrive first, followed by exactly the blobs that those rows reference. The blobs
 * are made durable before the state file gets its final name.
 */
final class BlobStateReceiver implements StateStores.StateReceiver {
    private final StateStores.StateReceiver rows;
    private final BlobWriter writer;
    private final BlobRefCollector blobRefs = new BlobRefCollector();

    /**
     * The blobs that the snapshot has yet to deliver. Blobs follow the rows, so this is null while rows are still
     * arriving.
     */
    private @Nullable Iterator<BlobRef> expected;

    BlobStateReceiver(StateStores.StateReceiver rows, BlobWriter writer) {
        this.rows = rows;
        this.writer = writer;
    }

    @Override
    public void accept(StateChunk chunk) throws IOException {
        if (chunk.table() == StateTable.VALUES) {
            acceptValues(chunk);
        } else if (expected == null) {
            rows.accept(chunk);
            chunk.forEachRow(blobRefs);
        } else {
            throw new DamagedStateException("invalid snapshot: table rows must come before large values");
        }
    }

    private void acceptValues(StateChunk chunk) throws IOException {
        if (!chunk.isIntact()) {
            throw new DamagedStateException("a received snapshot chunk of large values failed its checksum");
        }
        for (byte[] value : chunk.values()) {
            BlobRef name = expected().hasNext() ? expected().next() : null;
            if (name == null || value.length > 0 && !name.matches(value)) {
                throw new DamagedStateException(
                        "invalid snapshot: a large value is unreferenced or has the wrong length or checksum");
            }
            writer.add(name, value);
        }
    }

    private Iterator<BlobRef> expected() throws DamagedStateException {
        if (expected == null) {
            expected = blobRefs.sorted().iterator();
        }
        return expected;
    }

    @Override
    public String finish(StateMeta meta) throws IOException {
        if (expected().hasNext()) {
            throw new DamagedStateException("the received snapshot is missing a large value: "
                    + expected().next());
        }
        writer.publish();
        writer.close();
        return rows.finish(meta);
    }

    @Override
    public void abort() {
        rows.abort();
        try {
            writer.close();
        } catch (IOException ignored) {
            // Ignore the failure. Nothing references the writer's files, so compaction deletes them after the next
            // startup.
        }
    }
}
