package io.fluxkeeper.core.value;

import io.fluxkeeper.core.Invariant;

/**
 * Returns the bytes of blobs without blocking. A returned array may still be unfilled, because its disk read completes
 * later. Callers must therefore put the array into a response or message without reading it. The owner of this source
 * delays sending until the array is filled.
 */
@FunctionalInterface
public interface BlobSource {
    /** A source that throws on every read. Use it for a state whose blobs are never read. */
    BlobSource NONE = (ref, from, to) -> {
        throw new Invariant.Broken("no blob source is set; cannot read " + ref);
    };

    /** Returns a range of the blob. The caller must not modify the array. */
    byte[] partOf(BlobRef ref, int from, int to);

    default byte[] bytesOf(BlobRef ref) {
        return partOf(ref, 0, ref.length());
    }
}
