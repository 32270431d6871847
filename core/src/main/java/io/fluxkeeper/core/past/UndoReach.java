package io.fluxkeeper.core.past;

import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.undo.Horizons;
import io.fluxkeeper.core.undo.Lifetime;
import io.fluxkeeper.core.undo.Moment;
import io.fluxkeeper.core.undo.UndoLog;
import java.util.Set;

/**
 * How well the undo log covers the whole tree, for monitoring. Dropping short-lived versions is normal, and does not count.
 *
 * @param millis the age of the oldest point at which the whole tree can be restored
 * @param shortened whether a promised restore point is incomplete, or an accident of the tree's size would not be kept. A purge and
 *     switching undo off are deliberate, and do not count
 * @param bytes the log's size, including its blobs
 */
public record UndoReach(long millis, boolean shortened, long bytes) {
    public static final UndoReach NONE = new UndoReach(0, false, 0);

    /** @param diskFull whether a delete would make the leader shrink the log */
    public static UndoReach of(UndoLog log, ZnodeTree tree, boolean diskFull, long nowMillis) {
        Horizons horizons = log.horizons();
        if (horizons == null || !log.isEnabled()) {
            return NONE;
        }
        Set<String> purged = horizons.purges().keySet();
        Horizons.Limit unpurged = horizons.of(label -> !purged.contains(label));
        Horizons.Limit horizon = horizons.of(label -> true);
        Long undoable = log.undoableBytes();
        boolean shortened = diskFull || undoable != null && UndoLog.weightOf(tree) > undoable;
        long oldest = lastMissing(log, horizon, Lifetime.FLEETING).timeMillis();
        for (Lifetime period : Lifetime.periodic()) {
            Moment dropped = lastMissing(log, unpurged, period);
            shortened |= dropped.zxid() > horizons.all().zxid() && period.isPromised(dropped.timeMillis(), nowMillis)
                    || period.isPromisedBeyond(log.retentionMillis());
            oldest = Math.min(
                    oldest,
                    period.pointFrom(Moment.later(dropped, horizon.moment()).timeMillis()));
        }
        return new UndoReach(Math.max(0, Math.min(nowMillis - oldest, log.retentionMillis())), shortened, log.weight());
    }

    private static Moment lastMissing(UndoLog log, Horizons.Limit horizon, Lifetime shortest) {
        return log.tiers()
                .raise(horizon, tier -> tier.lifetime.compareTo(shortest) >= 0, label -> true)
                .moment();
    }
}
