package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.past.PastRange;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.undo.Labels;
import io.fluxkeeper.core.undo.Moment;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The sum of some deletes, or of some changes.
 *
 * @param size the most records that one transaction has among them
 * @param repeated whether one of the deleted paths was deleted again later
 * @param oldestCzxid the transaction that created the oldest of the deleted znodes
 * @param reaped whether all are deletes of empty containers, which follow the delete of their children after a while
 * @param dataBytes the most bytes of values that one transaction has deleted
 * @param path the deepest path whose subtree has all the znodes
 * @param directory the znodes' nearest ancestor that still exists; null if they have several
 * @param lifetimeMillis the longest time for which a deleted znode or a replaced value had existed
 * @param busy whether all are changes of znodes that are written all the time
 */
record Span(
        Moment first,
        Moment last,
        int count,
        int size,
        int missing,
        boolean repeated,
        long oldestCzxid,
        boolean root,
        boolean reaped,
        long dataBytes,
        String path,
        @Nullable String directory,
        long lifetimeMillis,
        boolean busy,
        Writer writer) {
    static final long PAUSE_MILLIS = 5_000;

    /** A transaction with this many records is a bulk transaction. */
    static final int BULK = 10;

    static final Comparator<Span> BY_START = Comparator.comparingLong(span -> span.first.zxid());

    /** So is one that large values have filled. */
    private static final long BULK_BYTES = 4 << 20;

    /** A recursive delete waits for a new leader, so that pause may be longer. */
    private static final long ELECTION_MILLIS = 60_000;

    /** What to add to this delete once a later one of its path is known. If the znode is missing, that one accounts for it. */
    Span superseded() {
        return new Span(
                first,
                last,
                0,
                0,
                -missing,
                true,
                oldestCzxid,
                root,
                reaped,
                0,
                path,
                directory,
                lifetimeMillis,
                busy,
                writer);
    }

    Span plus(Span other) {
        return plus(other, writer.plus(other.writer));
    }

    Span plus(Span other, Writer both) {
        boolean oneTransaction = isOneTransaction() && other.isOneTransaction() && first.equals(other.first);
        return new Span(
                first.zxid() <= other.first.zxid() ? first : other.first,
                Moment.later(last, other.last),
                count + other.count,
                oneTransaction ? size + other.size : Math.max(size, other.size),
                missing + other.missing,
                repeated || other.repeated,
                Math.min(oldestCzxid, other.oldestCzxid),
                root || other.root,
                reaped && other.reaped,
                oneTransaction ? dataBytes + other.dataBytes : Math.max(dataBytes, other.dataBytes),
                commonAncestor(path, other.path),
                Objects.equals(directory, other.directory) ? directory : null,
                Math.max(lifetimeMillis, other.lifetimeMillis),
                busy && other.busy,
                both);
    }

    private static String commonAncestor(String first, String second) {
        if (PastRange.isAtOrBelow(second, first)) {
            return first;
        } else if (PastRange.isAtOrBelow(first, second)) {
            return second;
        }
        return first.substring(0, Math.max(1, first.lastIndexOf('/', Labels.commonLength(first, second) - 1)));
    }

    boolean isOneTransaction() {
        return first.equals(last);
    }

    boolean isBulk() {
        return size >= BULK || size > 1 && (root || dataBytes >= BULK_BYTES);
    }

    /** Whether the subtree of one contains that of the other. */
    boolean sharesPathsWith(Span other) {
        return PastRange.isAtOrBelow(path, other.path) || PastRange.isAtOrBelow(other.path, path);
    }

    /**
     * Whether these deletes may finish a recursive delete that began with the earlier ones. It has one session, and ends with a
     * directory that has existed all along. A program that replaces its znodes deletes only what it has created since.
     */
    boolean mayFinish(Span earlier) {
        return deletesOlderThan(earlier) && writer.mayBe(earlier.writer);
    }

    /** Whether one of the deleted znodes existed before the earlier deletes began. */
    boolean deletesOlderThan(Span earlier) {
        return oldestCzxid < earlier.first.zxid();
    }

    boolean isContinuedBy(Span later) {
        boolean sameLeader = new Zxid(last.zxid()).epoch() == new Zxid(later.first.zxid()).epoch();
        return !root && later.first.timeMillis() - last.timeMillis() <= (sameLeader ? PAUSE_MILLIS : ELECTION_MILLIS);
    }

    boolean isIn(TimelineQuery query) {
        return query.overlaps(first.timeMillis(), last.timeMillis());
    }
}
