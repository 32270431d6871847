package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.value.BlobRef;
import java.io.IOException;

/**
 * Thrown when a snapshot cannot be read because a blob is damaged on this peer's disk and has not been repaired yet.
 */
public final class UnreadableBlobException extends IOException {
    private static final long serialVersionUID = 1L;

    public UnreadableBlobException(BlobRef name) {
        super("a large value (" + name + ") is damaged on this peer's disk and is being repaired; retry shortly");
    }
}
