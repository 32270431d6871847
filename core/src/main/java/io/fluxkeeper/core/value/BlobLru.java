package io.fluxkeeper.core.value;

import io.fluxkeeper.core.binary.ArrayHeap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of blobs, bounded in bytes. The newest blob is kept even if it exceeds the bound, because several
 * requests may each read a part of it.
 */
final class BlobLru {
    /** The heap overhead per blob: map entry, reference and array header. */
    private static final int CELL_BYTES = 96;

    private final Map<BlobRef, byte[]> values = new LinkedHashMap<>(16, 0.75f, true);
    private final long bytesMax;
    private long bytes;

    BlobLru(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    byte @Nullable [] get(BlobRef ref) {
        return values.get(ref);
    }

    void put(BlobRef ref, byte[] value) {
        if (values.put(ref, value) == null) {
            bytes += heapOf(value);
        }
        Iterator<byte[]> oldest = values.values().iterator();
        while (bytes > bytesMax && values.size() > 1) {
            bytes -= heapOf(oldest.next());
            oldest.remove();
        }
    }

    private static long heapOf(byte[] value) {
        return CELL_BYTES + ArrayHeap.bytes(value.length);
    }
}
