package io.fluxkeeper.core.znode;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What there is at and below a path that has a quota.
 *
 * @param count znodes, with the one at the path itself
 * @param bytes of their data
 */
public record QuotaUse(long count, long bytes) {
    /** What clients write where {@link QuotaPaths#use} is; those who read get what it is then. */
    public static final QuotaUse NOTHING = new QuotaUse(0, 0);

    private static final Pattern FORMAT = Pattern.compile("count=(\\d{1,18}),bytes=(\\d{1,18})");

    /** Null if that is no use of a quota. */
    public static @Nullable QuotaUse parse(byte @Nullable [] data) {
        Matcher found = FORMAT.matcher(data == null ? "" : new String(data, StandardCharsets.UTF_8));
        return found.matches() ? new QuotaUse(Long.parseLong(found.group(1)), Long.parseLong(found.group(2))) : null;
    }

    /** As ZooKeeper writes it. */
    public byte[] toBytes() {
        return ("count=" + count + ",bytes=" + bytes).getBytes(StandardCharsets.UTF_8);
    }
}
