package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import org.jspecify.annotations.Nullable;

/**
 * The data and stat that a write replaced or deleted, returned on request.
 *
 * @param data the previous data; null and an empty array are distinct values
 */
public record Previous(byte @Nullable [] data, Stat stat) implements WithData {
    /**
     * The maximum size of the previous data that a write can return. There are two reasons for the limit: every peer
     * copies the data into its reply table, and a peer may keep larger values only on disk.
     */
    public static final int BYTES_MAX = 511;

    @Override
    public String toString() {
        return "Previous[data=" + ZnodeData.describe(data) + ", stat=" + stat + "]";
    }
}
