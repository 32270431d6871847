package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import org.jspecify.annotations.Nullable;

/**
 * A child in a list with data.
 *
 * @param data null when not asked for, when null, and when it is too long for a reply: then {@code stat} has its length all
 *     the same, and {@code znode.get} gives it in parts
 * @param stat null for a znode that whoever asks may not read
 */
public record ListedChild(
        String name, byte @Nullable [] data, @Nullable Stat stat) implements WithData {
    @Override
    public String toString() {
        return "ListedChild[name=" + name + ", data=" + ZnodeData.describe(data) + ", stat=" + stat + "]";
    }
}
