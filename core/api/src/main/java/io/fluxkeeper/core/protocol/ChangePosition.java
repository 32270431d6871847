package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fluxkeeper.core.Zxid;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A place in the change log, from which a watch goes on. It belongs to one history: that of a service which was set up
 * anew, or restored from a copy, has other changes at the same place. Two positions are equal if they are the same place,
 * whatever is known of their history.
 *
 * @param zxid a transaction
 * @param ordinal changes of that transaction already seen, counted from 0; {@link #ALL} for all of it
 * @param history tells the history up to there from others; null when it is not known
 */
public record ChangePosition(
        Zxid zxid,
        Integer ordinal,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer history) implements Comparable<ChangePosition> {
    /** After all changes of the transaction. */
    public static final int ALL = Integer.MAX_VALUE;

    public ChangePosition {
        if (zxid == null) {
            throw new IllegalArgumentException("zxid is missing");
        }
        ordinal = ordinal == null ? ALL : ordinal; // absent in JSON
        if (ordinal < 0) {
            throw new IllegalArgumentException("ordinal is 0 or more: " + ordinal);
        }
    }

    /** In whatever history there is. */
    public ChangePosition(Zxid zxid, Integer ordinal) {
        this(zxid, ordinal, null);
    }

    /** After everything of that transaction. */
    public static ChangePosition after(Zxid zxid) {
        return new ChangePosition(zxid, ALL);
    }

    /** After everything of that transaction of that history. */
    public static ChangePosition after(Zxid zxid, @Nullable Integer history) {
        return new ChangePosition(zxid, ALL, history);
    }

    /** Whether that change comes behind this place. */
    public boolean precedes(Zxid changeZxid, int changeOrdinal) {
        int byZxid = changeZxid.compareTo(zxid);
        return byZxid > 0 || byZxid == 0 && changeOrdinal >= ordinal;
    }

    @Override
    public int compareTo(ChangePosition other) {
        int byZxid = zxid.compareTo(other.zxid);
        return byZxid != 0 ? byZxid : Integer.compare(ordinal, other.ordinal);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ChangePosition position && compareTo(position) == 0;
    }

    @Override
    public int hashCode() {
        return Objects.hash(zxid, ordinal);
    }
}
