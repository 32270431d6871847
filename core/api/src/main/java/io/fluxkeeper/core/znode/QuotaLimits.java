package io.fluxkeeper.core.znode;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How many znodes there may be at and below a path, and how many bytes of data they may have. They are the data of a znode
 * that {@link QuotaPaths} names, in ZooKeeper's format: {@code count=80,bytes=-1=;byteHardLimit=-1;countHardLimit=100}.
 *
 * @param softCount znodes beyond which a line is logged; null for no such limit
 * @param softBytes bytes beyond which a line is logged, likewise
 * @param hardCount no write makes it more znodes; null for as many as there is room for
 * @param hardBytes no write makes it more bytes, likewise
 */
public record QuotaLimits(
        @Nullable Long softCount,
        @Nullable Long softBytes,
        @Nullable Long hardCount,
        @Nullable Long hardBytes) {
    /** Limits nothing. */
    public static final QuotaLimits NONE = new QuotaLimits(null, null, null, null);

    private static final String SOFT_COUNT = "count";
    private static final String SOFT_BYTES = "bytes";
    private static final String HARD_COUNT = "countHardLimit";
    private static final String HARD_BYTES = "byteHardLimit";

    private static final Pattern BETWEEN_PAIRS = Pattern.compile("[,;]+");

    public QuotaLimits {
        requireLimit(softCount);
        requireLimit(softBytes);
        requireLimit(hardCount);
        requireLimit(hardBytes);
    }

    private static void requireLimit(@Nullable Long limit) {
        if (limit != null && limit < 0) {
            throw new IllegalArgumentException("a limit is 0 or more, not " + limit);
        }
    }

    /** Whether there is more than a limit allows. @param limit null for none */
    public static boolean isAbove(long there, @Nullable Long limit) {
        return limit != null && there > limit;
    }

    /**
     * Reads what {@link #toBytes}, or a client of ZooKeeper, wrote. As there, a negative number is no limit, and names that
     * are not known mean nothing.
     *
     * @return null if these are no limits
     */
    public static @Nullable QuotaLimits parse(byte @Nullable [] data) {
        @Nullable Long[] limits = new Long[4];
        String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        for (String pair : BETWEEN_PAIRS.split(text)) {
            String[] nameAndValue = pair.split("=", -1);
            Long value = nameAndValue.length < 2 ? null : number(nameAndValue[1]);
            if (value == null && !text.isEmpty()) {
                return null;
            }
            int place = place(nameAndValue[0]);
            if (place >= 0) {
                limits[place] = value == null || value < 0 ? null : value;
            }
        }
        return new QuotaLimits(limits[0], limits[1], limits[2], limits[3]);
    }

    private static int place(String name) {
        return switch (name) {
            case SOFT_COUNT -> 0;
            case SOFT_BYTES -> 1;
            case HARD_COUNT -> 2;
            case HARD_BYTES -> 3;
            default -> -1;
        };
    }

    private static @Nullable Long number(String text) {
        try {
            return Long.valueOf(text);
        } catch (NumberFormatException none) {
            return null;
        }
    }

    /** As ZooKeeper writes them; the {@code =} behind the bytes hides the rest from its clients before 3.5. */
    public byte[] toBytes() {
        String text = SOFT_COUNT + "=" + orNone(softCount) + "," + SOFT_BYTES + "=" + orNone(softBytes) + "=;"
                + HARD_BYTES + "=" + orNone(hardBytes) + ";" + HARD_COUNT + "=" + orNone(hardCount);
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static long orNone(@Nullable Long limit) {
        return limit == null ? -1 : limit;
    }
}
