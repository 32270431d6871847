package io.fluxkeeper.core.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the size of an unsent watch item, for back-pressure. The replica charges this size to the connection's send
 * budget, and the server reports the same size back once the item is sent.
 */
public final class ItemSize {
    /** The size of an item without path and data: its other fields, and the objects and buffers that carry it. */
    public static final int BASE_BYTES = 512;

    /** The unsent bytes that each connection may always have, even when the peer's shared send budget is used up. */
    public static final int ALLOWANCE_BYTES = 4 << 10;

    private static final int UTF8_BYTES_MAX = 3;

    private ItemSize() {}

    /** Adds a third to the data length, because JSON encodes data as base64. */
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
