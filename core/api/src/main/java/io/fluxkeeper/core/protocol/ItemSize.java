package io.fluxkeeper.core.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the size of an unsent watch item, for back-pressure. The replica deducts this size from the connection's
 * send budget. Once the server has sent the item, it returns the same amount to the budget.
 */
public final class ItemSize {
    /**
     * The fixed overhead of an item. It covers the fields other than path and data, and the objects and buffers that
     * hold the item until it is sent.
     */
    public static final int BASE_BYTES = 512;

    /**
     * Each connection may always have this many unsent bytes, even if the send budget that all connections share is
     * used up.
     */
    public static final int ALLOWANCE_BYTES = 4 << 10;

    private static final int UTF8_BYTES_MAX = 3;

    private ItemSize() {}

    /** Estimates the size of one item. The data length is increased by a third, because JSON encodes data as base64. */
    public static long of(int pathLength, int dataLength) {
        return BASE_BYTES + (long) UTF8_BYTES_MAX * pathLength + dataLength + dataLength / 3;
    }

    public static long of(List<WatchItem> items) {
        long bytes = 0;
        for (WatchItem item : items) {
            if (item instanceof WatchItem.Changed changed) {
                bytes += of(changed.path().value().length(), lengthOf(changed.data()));
            } else if (item instanceof WatchItem.Present present) {
                bytes += of(present.path().value().length(), lengthOf(present.data()));
            } else if (item instanceof RecipeItem recipe) {
                bytes += recipe.size();
            } else {
                bytes += BASE_BYTES;
            }
        }
        return bytes;
    }

    private static int lengthOf(byte @Nullable [] data) {
        return data == null ? 0 : data.length;
    }
}
