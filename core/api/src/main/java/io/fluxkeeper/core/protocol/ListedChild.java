package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import org.jspecify.annotations.Nullable;

/**
 * One child in the result of {@code znode.list}.
 *
 * @param data the child's data; null if the client did not request data, if the znode's data is null, or if the data is
 *     too large for a reply. If the data is too large, {@code stat} still reports its length, and {@code znode.get} can
 *     read the data in parts
 * @param stat null if the client may not read the child
 */
public record ListedChild(
        String name, byte @Nullable [] data, @Nullable Stat stat) implements WithData {
    @Override
    public String toString() {
        return "ListedChild[name=" + name + ", data=" + ZnodeData.describe(data) + ", stat=" + stat + "]";
    }
}
