package io.fluxkeeper.core.znode;

import org.jspecify.annotations.Nullable;

/**
 * Where the quota of a path is: its limits at {@code /zookeeper/quota/PATH/zookeeper_limits}, and what counts for them at
 * {@code /zookeeper/quota/PATH/zookeeper_stats}, as in ZooKeeper. The root has none, and what the service keeps for itself
 * in {@code /zookeeper} has none either: else one could keep it from working.
 */
public final class QuotaPaths {
    private static final String SYSTEM = "/zookeeper";

    /** The znode that all quotas are below. */
    public static final String TOP = SYSTEM + "/quota";

    private static final String BELOW_TOP = TOP + "/";
    private static final String LIMITS = "/zookeeper_limits";
    private static final String USE = "/zookeeper_stats";

    private QuotaPaths() {}

    /** Whether the znode is there for a quota, or above one that is. */
    public static boolean isBelowTop(String path) {
        return path.startsWith(BELOW_TOP);
    }

    /** Where the limits of a path are. */
    public static String limits(String limited) {
        return TOP + limited + LIMITS;
    }

    /** Where to read what there is at and below a path with limits. */
    public static String use(String limited) {
        return TOP + limited + USE;
    }

    /** Whether a path can have a quota. */
    public static boolean canHaveOne(String path) {
        return path.length() > 1 && !path.equals(SYSTEM) && !path.startsWith(SYSTEM + "/");
    }

    /** Whether the znode is called as one with limits is, of whatever path. */
    public static boolean isLimits(String path) {
        return isBelowTop(path) && path.endsWith(LIMITS);
    }

    /** The path that the limits in this znode are for; null if it is for none. */
    public static @Nullable String limitedBy(String path) {
        return isBelowTop(path) ? subject(path, LIMITS) : null;
    }

    /** The path that this znode shows the use of; null if it shows none. */
    public static @Nullable String usedIn(String path) {
        return isBelowTop(path) ? subject(path, USE) : null;
    }

    private static @Nullable String subject(String path, String name) {
        String subject = path.endsWith(name) ? path.substring(TOP.length(), path.length() - name.length()) : "";
        return canHaveOne(subject) ? subject : null;
    }
}
