package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.value.ChecksummedBytes;
import java.util.IdentityHashMap;
import java.util.function.ObjIntConsumer;

/**
 * Creates the blob references of one log entry. A reference needs the blob's offset within the entry, so the decoder
 * passes each data array and its offset to {@link #accept} while it decodes the entry.
 */
public final class EntryBlobs implements ObjIntConsumer<byte[]> {
    /**
     * The data of znodes under this prefix always stays on the heap and never becomes a blob, because the state machine
     * reads that data while it applies transactions.
     */
    private static final String SYSTEM_PREFIX = "/zookeeper/";

    private final Zxid zxid;
    private final ChecksummedBytes payload;
    private final IdentityHashMap<byte[], Integer> offsets = new IdentityHashMap<>(2);

    public EntryBlobs(Zxid zxid, ChecksummedBytes payload) {
        this.zxid = zxid;
        this.payload = payload;
    }

    @Override
    public void accept(byte[] decoded, int at) {
        if (decoded.length >= BlobRef.LENGTH_MIN) {
            offsets.put(decoded, at);
        }
    }

    /** Whether data written to this path is stored as a blob on disk instead of on the heap. */
    public static boolean isBlob(String path, byte[] data) {
        return data.length >= BlobRef.LENGTH_MIN && !path.startsWith(SYSTEM_PREFIX);
    }

    /**
     * Returns the znode with its newly written data replaced by a blob reference. Returns the znode unchanged if the
     * data does not qualify as a blob.
     */
    Znode withBlobRef(String path, Znode znode) {
        byte[] data = znode.data();
        if (data == null || !isBlob(path, data)) {
            return znode;
        }
        int at = Invariant.present(offsets.get(data), "the data of %s was not decoded from this log entry", path);
        return znode.withBlobRef(new BlobRef(zxid.value(), at, data.length, payload.checksumOf(at, at + data.length)));
    }
}
