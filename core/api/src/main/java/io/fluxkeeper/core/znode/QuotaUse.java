package io.fluxkeeper.core.znode;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The usage of a subtree that has a quota.
 *
 * @param count the number of znodes, including the subtree's root
 * @param bytes the total size of their data
 */
public record QuotaUse(long count, long bytes) {
    /**
     * A zero usage, which clients write as a placeholder when they create the usage znode ({@link QuotaPaths#use}).
     * Reading that znode returns the actual usage, not the placeholder.
     */
    public static final QuotaUse NOTHING = new QuotaUse(0, 0);

    private static final Pattern FORMAT = Pattern.compile("count=(\\d{1,18}),bytes=(\\d{1,18})");

    /** Returns null if the data is malformed. */
    public static @Nullable QuotaUse parse(byte @Nullable [] data) {
        Matcher found = FORMAT.matcher(data == null ? "" : new String(data, StandardCharsets.UTF_8));
        return found.matches() ? new QuotaUse(Long.parseLong(found.group(1)), Long.parseLong(found.group(2))) : null;
    }

    /** Encodes the usage in ZooKeeper's format. */
    public byte[] toBytes() {
        return ("count=" + count + ",bytes=" + bytes).getBytes(StandardCharsets.UTF_8);
    }
}
