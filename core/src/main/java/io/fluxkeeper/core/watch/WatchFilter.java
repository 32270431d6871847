package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The paths and event types that a subscription matches.
 *
 * @param depth the number of levels below the path; only used for the scope {@code SUBTREE}
 * @param types the matching event types; null for all
 * @param prefix the path in UTF-8; empty for the root, so that a descendant's path is always the prefix followed by a
 *     slash
 * @param pathHash the {@link PathBloomFilter} hash of the prefix
 */
record WatchFilter(
        ZnodePath path,
        WatchScope scope,
        int depth,
        @Nullable Set<EventType> types,
        byte[] prefix,
        int pathHash) {
    /** The depth of an unlimited subtree. */
    static final int ALL_LEVELS = Integer.MAX_VALUE;

    static WatchFilter of(ClientRequest.StreamRequest request) {
        if (request instanceof ClientRequest.Watch watch) {
            return of(watch.path(), watch.scope(), watch.depth(), watch.types());
        } else if (request instanceof ClientRequest.Observe observe) {
            return of(observe.path(), WatchScope.SUBTREE, observe.depth(), null);
        }
        throw new IllegalArgumentException("unsupported stream request: " + request);
    }

    /** Matches every change of one znode. */
    static WatchFilter of(ZnodePath znode) {
        return of(znode, WatchScope.ZNODE, null, null);
    }

    private static WatchFilter of(
            ZnodePath path, WatchScope scope, @Nullable Integer depth, @Nullable Set<EventType> types) {
        byte[] prefix = path.isRoot() ? new byte[0] : path.value().getBytes(StandardCharsets.UTF_8);
        return new WatchFilter(
                path, scope, depth == null ? ALL_LEVELS : depth, types, prefix, PathBloomFilter.hashOf(prefix));
    }

    boolean wants(EventType type) {
        return types == null || types.contains(type);
    }

    /** The number of levels below the path that are in scope. */
    int lowestLevel() {
        return switch (scope) {
            case ZNODE -> 0;
            case CHILDREN -> 1;
            case SUBTREE -> depth;
        };
    }

    /** Whether the watched znode itself is in scope. False if only its children are watched. */
    boolean includesWatchedZnode() {
        return scope != WatchScope.CHILDREN;
    }

    /**
     * Whether the watch extends deep enough to include the children of {@code znode}, which must be at or below the
     * watched path.
     */
    boolean reachesBelow(String znode) {
        return levelOf(znode) - levelOf(path.value()) < lowestLevel();
    }

    /** The depth of the path; 0 for the root. */
    static int levelOf(String path) {
        int level = 0;
        for (int i = 0; i < path.length() - 1; i++) {
            level += path.charAt(i) == '/' ? 1 : 0;
        }
        return level;
    }

    /** Whether these bytes are the watched path in UTF-8. */
    boolean isTop(byte[] bytes, int at, int length) {
        return prefix.length == 0 ? length == 1 : Arrays.equals(bytes, at, at + length, prefix, 0, prefix.length);
    }

    /**
     * Whether a path is in scope.
     *
     * @param bytes holds the path in UTF-8, starting at {@code at}
     */
    boolean covers(byte[] bytes, int at, int length) {
        if (length < prefix.length) {
            return false;
        }
        for (int i = prefix.length - 1; i >= 0; i--) { // backwards: related paths usually differ at the end
            if (bytes[at + i] != prefix[i]) {
                return false;
            }
        }
        if (length == prefix.length || length == 1) { // a path of one byte is the root
            return includesWatchedZnode();
        }
        if (bytes[at + prefix.length] != '/') {
            return false;
        }
        int levels = 0;
        int lowest = lowestLevel();
        for (int i = prefix.length; i < length && levels <= lowest; i++) {
            levels += bytes[at + i] == '/' ? 1 : 0;
        }
        return levels <= lowest;
    }

    /**
     * Compares two UTF-8 paths in path order, where the slash sorts lowest.
     *
     * @param bytes holds the first path, starting at {@code at}
     */
    static int compare(byte[] bytes, int at, int length, byte[] path) {
        int common = Math.min(length, path.length);
        for (int i = 0; i < common; i++) {
            int a = bytes[at + i] & 0xff;
            int b = path[i] & 0xff;
            if (a != b) {
                return a == '/' ? -1 : b == '/' ? 1 : Integer.compare(a, b);
            }
        }
        return Integer.compare(length, path.length);
    }
}
