package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.admission.Verdict.Rejection;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.LogSanitizer;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.QuotaPaths;
import org.jspecify.annotations.Nullable;

/**
 * Limits the length and depth of paths in writes. An older release may have created znodes that exceed these limits;
 * clients can still change and delete those znodes.
 */
public final class PathLimits {
    public static final int CHARACTERS_MAX = 16_384;
    public static final int LEVELS_MAX = 1_024;

    /**
     * The maximum depth of a path that has a quota. This limit is lower than {@link #LEVELS_MAX}, because each ancestor
     * of a znode can have a quota, and a write must check all of them.
     */
    public static final int QUOTA_LEVELS_MAX = 64;

    /**
     * The number of path levels that {@code /zookeeper/quota/PATH/zookeeper_limits} adds to PATH. That znode stores the
     * quota limits of PATH.
     */
    private static final int QUOTA_EXTRA_LEVELS = 3;

    private static final int SHOWN_CHARACTERS_MAX = 200;

    private PathLimits() {}

    static @Nullable Rejection check(Operation operation, ZnodeTree tree) {
        String path = operation.target();
        if (path.length() <= 2 * QUOTA_LEVELS_MAX) {
            return null;
        }
        String violation = violation(path);
        boolean makesNewName =
                operation instanceof Operation.Create create && create.mode().isSequential();
        return violation == null || (!makesNewName && tree.get(path) != null)
                ? null
                : new Rejection(ErrorCode.BAD_ARGUMENTS, shown(path), violation + ": " + shown(path));
    }

    /** Sanitizes and shortens a path for use in a message. */
    public static String shown(String path) {
        return LogSanitizer.sanitize(path, SHOWN_CHARACTERS_MAX);
    }

    /** Describes the limit that the path exceeds; null if there is none. */
    public static @Nullable String violation(String path) {
        if (path.length() > CHARACTERS_MAX) {
            return "A path must have at most " + CHARACTERS_MAX + " characters, not " + path.length();
        }
        int levels = 0;
        for (int slash = 0; slash >= 0; slash = path.indexOf('/', slash + 1)) {
            levels++;
        }
        if (QuotaPaths.isBelowTop(path) && levels > QUOTA_LEVELS_MAX + QUOTA_EXTRA_LEVELS) {
            return "A path with a quota must have at most " + QUOTA_LEVELS_MAX + " levels";
        }
        return levels > LEVELS_MAX ? "A path must have at most " + LEVELS_MAX + " levels, not " + levels : null;
    }
}
