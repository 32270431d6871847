package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far back the past of a subtree reaches.
 *
 * @param zxid the earliest zxid at which it can be read
 * @param timeMillis the earliest time at which it can be read
 * @param limitedBy the path at or below which older versions were dropped early or purged, so that other paths may reach
 *     further back; null if no path reaches further
 * @param restorePoints the earlier times at which the subtree is whole too; null if there are none, and in a page of znodes
 */
public record PastReach(
        Zxid zxid,
        long timeMillis,
        @Nullable ZnodePath limitedBy,
        @Nullable List<RestorePoints> restorePoints) {
    /** The multiples of a period, counted from the epoch, from {@code fromMillis} on. */
    public record RestorePoints(long periodMillis, long fromMillis) {}

    public PastReach(Zxid zxid, long timeMillis, @Nullable ZnodePath limitedBy) {
        this(zxid, timeMillis, limitedBy, null);
    }
}
