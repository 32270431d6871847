package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import org.jspecify.annotations.Nullable;

/**
 * What a write has replaced or deleted, for whoever asked for it.
 *
 * @param data null and empty differ
 */
public record Previous(byte @Nullable [] data, Stat stat) implements WithData {
    /** Longer data are not returned: every peer keeps the reply, and need not have them at hand. */
    public static final int BYTES_MAX = 511;

    @Override
    public String toString() {
        return "Previous[data=" + ZnodeData.describe(data) + ", stat=" + stat + "]";
    }
}
