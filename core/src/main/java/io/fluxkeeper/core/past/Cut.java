package io.fluxkeeper.core.past;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.undo.Moment;
import io.fluxkeeper.core.znode.Stat;
import java.util.Objects;

/**
 * Divides the transactions into those up to a {@link PointInTime} and those after it.
 *
 * @param steadyFrom the transaction from which timestamps have never gone back. A time cannot name an earlier point, so every
 *     earlier transaction comes before the cut, whatever its timestamp
 */
record Cut(PointInTime point, Moment steadyFrom) {
    boolean isBefore(Moment transaction) {
        return isBefore(transaction.zxid(), transaction.timeMillis());
    }

    boolean isBeforeCreationOf(Znode znode) {
        Stat stat = znode.stat();
        return isBefore(stat.czxid().value(), stat.ctime());
    }

    boolean isBeforeDataOf(Znode znode) {
        return isBefore(znode.mzxid().value(), znode.mtime());
    }

    private boolean isBefore(long zxid, long timeMillis) {
        Zxid last = point.zxid();
        return last != null
                ? zxid > last.value()
                : zxid >= steadyFrom.zxid() && timeMillis > Objects.requireNonNull(point.timeMillis());
    }

    /** The earliest time at which the paths with this horizon can be read. */
    long earliestMillis(Moment horizon) {
        return horizon.zxid() < steadyFrom.zxid() ? steadyFrom.timeMillis() : horizon.timeMillis();
    }

    boolean isWithin(Moment horizon) {
        Long millis = point.timeMillis();
        return millis == null ? !isBefore(horizon) : millis >= earliestMillis(horizon);
    }
}
