package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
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
 * @param path the deepest path whose subtree has all of the event's znodes
 * @param by the client, as text for people: a user, another identity, an address or a session; null if it is not recorded or hidden
 * @param session the session, if it is recorded and there was only one
 * @param steady whether this is activity that goes on all the time, such as finished jobs or offsets
 * @param otherStarts other first transactions with which undeleting gives a path a different znode, latest first; null if there are
 *     none, or if the timeline is folded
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
        @Nullable Zxid earliest,
        @Nullable ZnodePath path,
        @Nullable String by,
        @Nullable SessionId session,
        boolean steady,
        @Nullable List<Zxid> otherStarts) {
    /** Deletions that are at most this far apart may be parts of one accident. */
    public static final long NEARBY_MILLIS = 600_000;

    public PastEvent(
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
        this(
                deletion,
                first,
                last,
                timeMillis,
                endMillis,
                count,
                missing,
                root,
                truncated,
                earliest,
                null,
                null,
                null,
                false,
                null);
    }

    public PastEvent withPath(ZnodePath other) {
        return new PastEvent(
                deletion,
                first,
                last,
                timeMillis,
                endMillis,
                count,
                missing,
                root,
                truncated,
                earliest,
                other,
                by,
                session,
                steady,
                otherStarts);
    }

    /** Returns the other transactions with which the accident may have begun, latest first. */
    public List<Zxid> possibleStarts() {
        return Stream.concat(
                        Stream.ofNullable(earliest),
                        Stream.ofNullable(otherStarts).flatMap(List::stream))
                .distinct()
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** The point just before the event. */
    public PointInTime before() {
        return PointInTime.of(new Zxid(first.value() - 1));
    }
}
