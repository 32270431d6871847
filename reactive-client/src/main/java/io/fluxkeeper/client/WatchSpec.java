package io.fluxkeeper.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What to watch.
 *
 * @param path the znode; it need not exist
 * @param scope the znode itself, its children, or its whole subtree
 * @param depth levels of the subtree; null for all
 * @param types the changes to report; null for all
 * @param from the position after which changes are reported; null to start when the watch is subscribed to
 * @param withData whether events carry the data
 * @param withStat whether events carry the stat
 * @param conflated whether a slow subscriber gets only the newest event of each path
 */
public record WatchSpec(
        ZnodePath path,
        WatchScope scope,
        @Nullable Integer depth,
        @Nullable Set<EventType> types,
        @Nullable ChangePosition from,
        boolean withData,
        boolean withStat,
        boolean conflated) {
    public WatchSpec {
        if (depth != null && (depth < 0 || scope != WatchScope.SUBTREE)) {
            throw new IllegalArgumentException("a watch depth must be 0 or more and is allowed only for a subtree"
                    + " watch; got depth "
                    + depth + " with scope " + scope);
        }
        types = types == null ? null : Set.copyOf(types);
        if (types != null && types.isEmpty()) {
            throw new IllegalArgumentException("a watch's event types must not be empty; pass null to watch all types");
        }
    }

    /**
     * Watches a single znode.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public static WatchSpec znode(String path) {
        return of(ZnodePath.of(path), WatchScope.ZNODE);
    }

    /**
     * Watches a znode's children.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public static WatchSpec children(String path) {
        return of(ZnodePath.of(path), WatchScope.CHILDREN);
    }

    /**
     * Watches a znode and all its descendants.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public static WatchSpec subtree(String path) {
        return of(ZnodePath.of(path), WatchScope.SUBTREE);
    }

    /** Watches every change from now on, with the stat and without the data. */
    public static WatchSpec of(ZnodePath path, WatchScope scope) {
        return new WatchSpec(path, scope, null, null, null, false, true, false);
    }

    /** Returns a copy limited to the given number of levels of the subtree. */
    public WatchSpec downTo(int levels) {
        return new WatchSpec(path, scope, levels, types, from, withData, withStat, conflated);
    }

    /**
     * Returns a copy that reports only these event types. The filter does not apply during a resync, when the service
     * sends the full state.
     */
    public WatchSpec only(EventType... wanted) {
        return new WatchSpec(path, scope, depth, Set.of(wanted), from, withData, withStat, conflated);
    }

    /** Returns a copy that starts after the given zxid. Pass the zxid of a read to get every change since that read. */
    public WatchSpec after(Zxid zxid) {
        return from(ChangePosition.after(zxid));
    }

    /** Returns a copy that starts after the given position, as returned by {@link TreeEvent#position()}. */
    public WatchSpec from(ChangePosition position) {
        return new WatchSpec(path, scope, depth, types, position, withData, withStat, conflated);
    }

    /** Returns a copy whose events include the data. */
    public WatchSpec includingData() {
        return new WatchSpec(path, scope, depth, types, from, true, withStat, conflated);
    }

    /** Returns a copy whose events omit the stat. */
    public WatchSpec withoutStat() {
        return new WatchSpec(path, scope, depth, types, from, withData, false, conflated);
    }

    /**
     * Returns a copy for a subscriber that needs only the latest state: while the subscriber is behind, a newer event
     * replaces an older one for the same path.
     */
    public WatchSpec conflate() {
        return new WatchSpec(path, scope, depth, types, from, withData, withStat, true);
    }
}
