package io.fluxkeeper.core.binary;

import org.jspecify.annotations.Nullable;

/** Helps to pass null to records of another module that declare {@code byte @Nullable []}. */
public final class NullableBytes {
    private NullableBytes() {}

    /** Returns its argument. Needed because NullAway does not read that array annotation from class files. */
    @SuppressWarnings("NullAway")
    public static byte[] of(byte @Nullable [] bytes) {
        return bytes;
    }
}
