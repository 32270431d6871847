package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import org.jspecify.annotations.Nullable;

/**
 * One child in the result of {@code znode.list}.
 *
 * @param data null if it was not requested, is null, or is too large for a reply. In the last case {@code stat} still
 *     has its length, and {@code znode.get} can read it in parts
 * @param stat null if the client may not read the child
 */
public record ListedChild(
        String name, byte @Nullable [] data, @Nullable Stat stat) implements WithData {
    @Override
    public String toString() {
        return "ListedChild[name=" + name + ", data=" + ZnodeData.describe(data) + ", stat=" + stat + "]";
    }
}
