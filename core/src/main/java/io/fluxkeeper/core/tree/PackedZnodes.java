package io.fluxkeeper.core.tree;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A map from paths to znodes, used to salvage a damaged state. It stores znodes as compactly as a {@link ZnodeTree},
 * but allows znodes whose parent is missing.
 */
public final class PackedZnodes {
    private final ZnodeMap znodes = new ZnodeMap(() -> 0);

    public @Nullable Znode get(String path) {
        ZnodeEntry entry = znodes.get(path);
        return entry == null ? null : entry.znode;
    }

    public void put(String path, Znode znode) {
        ZnodeEntry entry = znodes.get(path);
        if (entry == null) {
            znodes.addUncached(path, znode, 0);
        } else {
            znodes.replace(entry, znode, 0);
        }
    }

    /** Returns the next path in path order, or null after the last. */
    public @Nullable String after(String path) {
        byte[] key = PathKeys.of(path);
        PageCursor next = znodes.pages().seek(Arrays.copyOf(key, key.length + 1));
        return next.isOnRecord() ? PathKeys.pathOf(next.key(), next.keyLength()) : null;
    }
}
