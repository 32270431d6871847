package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies the blobs of selected znodes from a backup to a temporary file, where they can be looked up by znode. The
 * backup itself does not allow such lookups: it stores the blobs after all znodes, and not in the order of the znodes.
 */
final class BackupBlobs implements Closeable {
    private final Set<BlobRef> wanted = new HashSet<>();
    private final Map<BlobRef, Long> positions = new HashMap<>();
    private final FileChannel file;

    BackupBlobs() throws IOException {
        file = FileChannel.open(
                Files.createTempFile("fluxkeeper-extract", null),
                EnumSet.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE));
    }

    void select(Znode znode) {
        BlobRef name = znode.blobRef();
        if (name != null) {
            wanted.add(name);
        }
    }

    /** Stores the selected blobs of a chunk. */
    void accept(StateChunk chunk) throws IOException {
        if (chunk.table() != StateTable.VALUES) {
            return;
        }
        for (int row = 0; row < chunk.keys().size(); row++) {
            BlobRef name = BlobRef.ofKey(chunk.keys().get(row));
            byte[] value = chunk.values().get(row);
            if (wanted.remove(name) && name.matches(value)) {
                positions.put(name, file.position());
                Channels.newOutputStream(file).write(value);
            }
        }
    }

    /** Whether the backup lacks a selected znode's data. Call this only after all chunks have been read. */
    boolean isLost(Znode znode) {
        return znode.blobRef() != null && !positions.containsKey(znode.blobRef());
    }

    /** Returns a znode's data. Call this only after all chunks have been read. */
    byte @Nullable [] dataOf(ZnodePath path, Znode znode) throws IOException {
        BlobRef name = znode.blobRef();
        if (name == null) {
            return znode.data();
        }
        Long position = positions.get(name);
        if (position == null) {
            throw new IOException("extraction stopped at " + path + ": its data was lost before the backup was taken");
        }
        return Channels.newInputStream(file.position(position)).readNBytes(name.length());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
