package io.fluxkeeper.core.value;

import io.fluxkeeper.core.Invariant;

/**
 * Returns the bytes of blobs without blocking. An array may be <em>filled later</em>, so callers must put it into a
 * response or message without reading it. The source's owner delays sending until the array is filled.
 */
@FunctionalInterface
public interface BlobSource {
    /** For a state whose blobs are never read. */
    BlobSource NONE = (ref, from, to) -> {
        throw new Invariant.Broken("no blob source is set; cannot read " + ref);
    };

    /** Returns a range of the blob. The caller must not modify the array. */
    byte[] partOf(BlobRef ref, int from, int to);

    default byte[] bytesOf(BlobRef ref) {
        return partOf(ref, 0, ref.length());
    }
}
