package io.fluxkeeper.core.znode;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The limits on the number of znodes and the data size of a subtree. They are stored in the znode that
 * {@link QuotaPaths} defines, in ZooKeeper's format: {@code count=80,bytes=-1=;byteHardLimit=-1;countHardLimit=100}.
 *
 * @param softCount the number of znodes above which a warning is logged; null for no limit
 * @param softBytes the data size above which a warning is logged; null for no limit
 * @param hardCount the number of znodes above which writes are rejected; null for no limit
 * @param hardBytes the data size above which writes are rejected; null for no limit
 */
public record QuotaLimits(
        @Nullable Long softCount,
        @Nullable Long softBytes,
        @Nullable Long hardCount,
        @Nullable Long hardBytes) {
    /** No limits. */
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
            throw new IllegalArgumentException("a quota limit must not be negative: " + limit);
        }
    }

    /**
     * Whether the usage exceeds the limit.
     *
     * @param limit null for no limit
     */
    public static boolean isAbove(long usage, @Nullable Long limit) {
        return limit != null && usage > limit;
    }

    /**
     * Parses limits written by {@link #toBytes} or by a ZooKeeper client. As in ZooKeeper, a negative number means no
     * limit, and unknown keys are ignored.
     *
     * @return null if the data is malformed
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
            int index = indexOf(nameAndValue[0]);
            if (index >= 0) {
                limits[index] = value == null || value < 0 ? null : value;
            }
        }
        return new QuotaLimits(limits[0], limits[1], limits[2], limits[3]);
    }

    private static int indexOf(String name) {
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
        } catch (NumberFormatException notANumber) {
            return null;
        }
    }

    /**
     * Encodes the limits in ZooKeeper's format. The extra {@code =} after the soft byte limit hides the hard limits
     * from ZooKeeper clients before 3.5.
     */
    public byte[] toBytes() {
        String text = SOFT_COUNT + "=" + orNone(softCount) + "," + SOFT_BYTES + "=" + orNone(softBytes) + "=;"
                + HARD_BYTES + "=" + orNone(hardBytes) + ";" + HARD_COUNT + "=" + orNone(hardCount);
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static long orNone(@Nullable Long limit) {
        return limit == null ? -1 : limit;
    }

    /**
     * Returns these limits, for a tool that is about to set them.
     *
     * @throws IllegalArgumentException if a soft limit exceeds the hard one, so that it would never warn
     */
    public QuotaLimits requireOrdered() {
        requireOrdered("znodes", softCount, hardCount);
        requireOrdered("bytes", softBytes, hardBytes);
        return this;
    }

    private static void requireOrdered(String unit, @Nullable Long soft, @Nullable Long hard) {
        if (soft != null && isAbove(soft, hard)) {
            throw new IllegalArgumentException(
                    "the soft limit of " + soft + " " + unit + " must not exceed the hard limit of " + hard);
        }
    }
}
