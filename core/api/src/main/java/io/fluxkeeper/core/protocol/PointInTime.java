package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * A moment in the ensemble's past. Exactly one field is set.
 *
 * @param zxid the moment just after this transaction
 * @param timeMillis the end of this millisecond on the leader's clock, counted from the epoch
 */
public record PointInTime(@Nullable Zxid zxid, @Nullable Long timeMillis) {
    public PointInTime {
        if ((zxid == null) == (timeMillis == null)) {
            throw new IllegalArgumentException("a point in time must have exactly one of 'zxid' and 'timeMillis'");
        }
    }

    public static PointInTime of(Zxid zxid) {
        return new PointInTime(zxid, null);
    }

    public static PointInTime ofEpochMillis(long timeMillis) {
        return new PointInTime(null, timeMillis);
    }
}
