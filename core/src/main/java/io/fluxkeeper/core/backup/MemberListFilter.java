package io.fluxkeeper.core.backup;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.valuestore.BlobRefCollector;
import io.fluxkeeper.core.znode.MemberList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Removes the old ensemble's member list from a backup's rows. Deleting the list in a transaction after the restore
 * would be too late: a starting peer connects to the members listed in its state before it applies any transaction.
 */
final class MemberListFilter implements BackupReader.ChunkConsumer {
    private static final String LIST = StateTable.ZNODES.storedKey(MemberList.PATH);
    private static final String PARENT = StateTable.ZNODES.storedKey("/zookeeper");

    private final @Nullable Znode list;
    private final BlobRefCollector blobRefs = new BlobRefCollector();
    private final BackupReader.ChunkConsumer next;
    private final StateDigest digest = new StateDigest();

    /**
     * Creates a filter that passes the remaining rows to {@code next}.
     *
     * @param state the state loaded from the backup
     */
    MemberListFilter(StateMachine state, BackupReader.ChunkConsumer next) {
        this.list = state.hasReservedPaths() ? state.tree().get(MemberList.PATH) : null;
        this.next = next;
    }

    @Override
    public void accept(StateChunk chunk) throws IOException {
        StateChunk filtered = list == null ? chunk : withoutList(chunk, list.blobRef());
        if (!filtered.keys().isEmpty()) {
            digest.accept(filtered);
            next.accept(filtered);
        }
    }

    /** The backup's metadata, with the digest of the filtered rows. */
    StateMeta filteredMeta(StateMeta backup) {
        return new StateMeta(backup.applied(), backup.chain(), digest.value());
    }

    /**
     * Returns the chunk without the member list's rows.
     *
     * @param value the member list's blob, or null; the blob is kept only if the change log still references it
     */
    private StateChunk withoutList(StateChunk chunk, @Nullable BlobRef value) throws IOException {
        if (chunk.table() == StateTable.VALUES) {
            boolean unreferenced = value != null
                    && chunk.keys().contains(value.key())
                    && !blobRefs.sorted().contains(value);
            return value != null && unreferenced ? without(value.key(), chunk) : chunk;
        }
        StateChunk filtered = chunk.table() == StateTable.ZNODES ? without(LIST, chunk) : chunk;
        if (value != null) {
            filtered.forEachRow(blobRefs);
        }
        return filtered;
    }

    private static StateChunk without(String dropped, StateChunk chunk) {
        List<String> keys = new ArrayList<>();
        List<byte[]> values = new ArrayList<>();
        for (int row = 0; row < chunk.keys().size(); row++) {
            String key = chunk.keys().get(row);
            byte[] value = chunk.values().get(row);
            if (!key.equals(dropped)) {
                keys.add(key);
                values.add(key.equals(PARENT) ? withOneChildLess(Znode.decode(value)) : value);
            }
        }
        return StateChunk.of(chunk.table(), keys, values);
    }

    private static byte[] withOneChildLess(Znode parent) {
        BinaryWriter row = new BinaryWriter();
        parent.withChildDeleted(parent.pzxid()).writeTo(row);
        return row.toByteArray();
    }
}
