package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * A run of transactions that deleted or changed znodes of a subtree: one line of its timeline.
 *
 * @param deletion whether the znodes were deleted; otherwise their data or ACLs were replaced
 * @param timeMillis the time of the first transaction
 * @param endMillis the time of the last transaction
 * @param count the number of deletes or changes
 * @param missing how many of the deleted paths do not exist now, and were not deleted again later
 * @param root whether the subtree's root was deleted
 * @param truncated whether the event may have begun earlier, in a part of the past that is not kept
 * @param earliest if earlier deletions may belong to the same accident, their first transaction; otherwise null
 */
public record PastEvent(
        boolean deletion,
        Zxid first,
        Zxid last,
        long timeMillis,
        long endMillis,
        int count,
        int missing,
        boolean root,
        boolean truncated,
        @Nullable Zxid earliest) {
    /** Deletions that are at most this far apart may be parts of one accident. */
    public static final long NEARBY_MILLIS = 600_000;

    /** The point just before the event. */
    public PointInTime before() {
        return PointInTime.of(new Zxid(first.value() - 1));
    }
}
