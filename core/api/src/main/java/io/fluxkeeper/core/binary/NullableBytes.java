package io.fluxkeeper.core.binary;

import org.jspecify.annotations.Nullable;

/** Lets callers pass a nullable byte array to records of another module without a false NullAway error. */
public final class NullableBytes {
    private NullableBytes() {}

    /**
     * Returns the argument unchanged. Needed because NullAway does not read {@code byte @Nullable []} from class files.
     */
    @SuppressWarnings("NullAway")
    public static byte[] of(byte @Nullable [] bytes) {
        return bytes;
    }
}
