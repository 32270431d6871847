package io.fluxkeeper.core.znode;

import org.jspecify.annotations.Nullable;

/**
 * The paths of quota znodes. As in ZooKeeper, the limits of a path are in
 * {@code /zookeeper/quota/PATH/zookeeper_limits} and its usage is in {@code /zookeeper/quota/PATH/zookeeper_stats}. The
 * root and {@code /zookeeper} cannot have a quota, because such a quota could block the service's internal writes.
 */
public final class QuotaPaths {
    private static final String SYSTEM = "/zookeeper";

    /** The root of all quota znodes. */
    public static final String TOP = SYSTEM + "/quota";

    private static final String BELOW_TOP = TOP + "/";
    private static final String LIMITS = "/zookeeper_limits";
    private static final String USE = "/zookeeper_stats";

    private QuotaPaths() {}

    /** Whether the path is strictly below {@link #TOP}. */
    public static boolean isBelowTop(String path) {
        return path.startsWith(BELOW_TOP);
    }

    /** Returns the path of the znode that stores the quota limits for {@code limited}. */
    public static String limits(String limited) {
        return TOP + limited + LIMITS;
    }

    /** Returns the path of the znode that reports the quota usage of {@code limited}. */
    public static String use(String limited) {
        return TOP + limited + USE;
    }

    /** Whether a path can have a quota. */
    public static boolean canHaveQuota(String path) {
        return path.length() > 1 && !path.equals(SYSTEM) && !path.startsWith(SYSTEM + "/");
    }

    /**
     * Whether the path has the form {@code /zookeeper/quota/PATH/zookeeper_limits}. Does not check whether PATH can
     * have a quota.
     */
    public static boolean isLimits(String path) {
        return isBelowTop(path) && path.endsWith(LIMITS);
    }

    /**
     * Extracts PATH from {@code /zookeeper/quota/PATH/zookeeper_limits}. Returns null if the argument has another form
     * or PATH cannot have a quota.
     */
    public static @Nullable String limitedBy(String path) {
        return isBelowTop(path) ? subject(path, LIMITS) : null;
    }

    /**
     * Extracts PATH from {@code /zookeeper/quota/PATH/zookeeper_stats}. Returns null if the argument has another form
     * or PATH cannot have a quota.
     */
    public static @Nullable String usedIn(String path) {
        return isBelowTop(path) ? subject(path, USE) : null;
    }

    private static @Nullable String subject(String path, String name) {
        String subject = path.endsWith(name) ? path.substring(TOP.length(), path.length() - name.length()) : "";
        return canHaveQuota(subject) ? subject : null;
    }
}
