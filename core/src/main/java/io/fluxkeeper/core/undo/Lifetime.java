package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.protocol.PointInTime;
import java.util.List;

/**
 * How long a version was current. A <em>restore point</em> is a multiple of a period on the leader's clock. The versions that were
 * current at one such point take at most the tree's size, however many others came and went.
 */
public enum Lifetime {
    /** It lasted less than a second, or is one of many versions of a busy znode. */
    FLEETING(0, 0),
    /** It was not current at a full minute. */
    BRIEF(0, 0),
    MINUTE(60_000, 0),
    QUARTER_HOUR(15 * 60_000, 3_600_000),
    SIX_HOURS(6 * 3_600_000, 24 * 3_600_000);

    private static final List<Lifetime> LONGEST_FIRST = List.of(SIX_HOURS, QUARTER_HOUR, MINUTE);

    public final long periodMillis;

    /** For how long after an accident the restore point before it is kept, even beyond the default room. */
    private final long promisedMillis;

    Lifetime(long periodMillis, long promisedMillis) {
        this.periodMillis = periodMillis;
        this.promisedMillis = promisedMillis;
    }

    /** The longest period that has a restore point in the interval, which excludes its end; BRIEF if none has. */
    static Lifetime spanning(long fromMillis, long toMillis) {
        if (MINUTE.pointUpTo(toMillis - 1) < fromMillis) {
            return BRIEF;
        }
        if (QUARTER_HOUR.pointUpTo(toMillis - 1) < fromMillis) {
            return MINUTE;
        }
        return SIX_HOURS.pointUpTo(toMillis - 1) < fromMillis ? QUARTER_HOUR : SIX_HOURS;
    }

    /** The lifetimes that have restore points. */
    public static List<Lifetime> periodic() {
        return LONGEST_FIRST;
    }

    /** The shortest lifetime of a version that can have been current at this point. */
    public static Lifetime neededAt(PointInTime point) {
        Long millis = point.timeMillis();
        Lifetime period = millis == null ? BRIEF : spanning(millis, millis + 1);
        return period == BRIEF ? FLEETING : period;
    }

    /** The last restore point that is not after this time. */
    public long pointUpTo(long millis) {
        return Math.floorDiv(millis, periodMillis) * periodMillis;
    }

    /** The first restore point that is not before this time. */
    public long pointFrom(long millis) {
        return pointUpTo(millis + periodMillis - 1);
    }

    public boolean isPromisedBeyond(long retentionMillis) {
        return promisedMillis > retentionMillis;
    }

    /** Whether a promised restore point may need a version that was replaced at that time. */
    public boolean isPromised(long replacedMillis, long nowMillis) {
        return promisedMillis > 0 && replacedMillis > pointUpTo(nowMillis - promisedMillis);
    }
}
