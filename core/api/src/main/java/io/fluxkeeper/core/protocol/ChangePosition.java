package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fluxkeeper.core.Zxid;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A position in the change log from which a watch can resume. A position is valid in only one history (sequence of
 * committed transactions): an ensemble that was recreated or restored from a backup has different changes at the same
 * position. Equality ignores {@code history}.
 *
 * @param zxid the last transaction whose changes the client has seen, in part or in full
 * @param ordinal how many of that transaction's changes the client has seen; {@link #ALL} for all of them
 * @param history a hash that identifies the history up to this position; null if unknown
 */
public record ChangePosition(
        Zxid zxid,
        Integer ordinal,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer history) implements Comparable<ChangePosition> {
    /** The ordinal which means that the client has seen all changes of the transaction. */
    public static final int ALL = Integer.MAX_VALUE;

    private static final Pattern WITH_ORDINAL = Pattern.compile("(.*)\\+([0-9]{1,9})");
    private static final Pattern HISTORY = Pattern.compile("[0-9a-fA-F]{8}");

    public ChangePosition {
        if (zxid == null) {
            throw new IllegalArgumentException("required field 'zxid' is missing");
        }
        ordinal = ordinal == null ? ALL : ordinal; // JSON may omit this field
        if (ordinal < 0) {
            throw new IllegalArgumentException("change position field 'ordinal' must be at least 0, but is " + ordinal);
        }
    }

    /** Creates a position with an unknown history. */
    public ChangePosition(Zxid zxid, Integer ordinal) {
        this(zxid, ordinal, null);
    }

    /** Returns the position after all changes of the transaction. */
    public static ChangePosition after(Zxid zxid) {
        return new ChangePosition(zxid, ALL);
    }

    /** Returns the position just after the transaction's last change, with the given history hash. */
    public static ChangePosition after(Zxid zxid, @Nullable Integer history) {
        return new ChangePosition(zxid, ALL, history);
    }

    /**
     * Parses the form that {@link #toString} and the command line print.
     *
     * @throws IllegalArgumentException if the text is not a position
     */
    public static ChangePosition parse(String text) {
        int at = text.indexOf('@');
        String place = at < 0 ? text : text.substring(0, at);
        Integer history = at < 0 ? null : parseHistory(text.substring(at + 1));
        Matcher both = WITH_ORDINAL.matcher(place);
        return both.matches()
                ? new ChangePosition(Zxid.parse(both.group(1)), Integer.valueOf(both.group(2)), history)
                : after(Zxid.parse(place), history);
    }

    /** Same as {@link #parse}, under a name that Spring finds when it converts a header or a request parameter. */
    public static ChangePosition of(String text) {
        return parse(text);
    }

    private static Integer parseHistory(String digits) {
        if (!HISTORY.matcher(digits).matches()) {
            throw new IllegalArgumentException(
                    "the history id after @ in a watch position must be 8 hexadecimal digits, not '" + digits
                            + "'; copy the whole position as watch printed it");
        }
        return HexFormat.fromHexDigits(digits);
    }

    /** Whether the given change comes after this position. */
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

    /**
     * Formats the position as in {@code 4:17+2@9f3c01ab}: the zxid, the ordinal unless it is {@link #ALL}, and the
     * history if it is known.
     */
    @Override
    public String toString() {
        return zxid
                + (ordinal == ALL ? "" : "+" + ordinal)
                + (history == null ? "" : "@" + HexFormat.of().toHexDigits(history.intValue()));
    }
}
