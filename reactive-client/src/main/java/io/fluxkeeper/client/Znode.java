package io.fluxkeeper.client;

import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading a znode. {@link #text()} and {@link #json(Class)} decode its data.
 *
 * @param data null is distinct from empty
 */
public record Znode(ZnodePath path, Stat stat, byte @Nullable [] data) implements WithData {
    /** The data version, for conditional writes. */
    public int version() {
        return stat.version();
    }

    @Override
    public String toString() {
        return "Znode[path=" + path + ", stat=" + stat + ", data=" + ZnodeData.describe(data) + "]";
    }
}
