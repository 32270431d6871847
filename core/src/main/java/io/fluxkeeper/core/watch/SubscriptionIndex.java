package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.PathTrie;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the live subscriptions that match a changed path. A change costs one lookup for the znode, one for its parent
 * and one pass over its path; unrelated subscriptions cost nothing.
 */
final class SubscriptionIndex {
    private final Map<ZnodePath, Set<Subscription>> ofZnode = new HashMap<>();
    private final Map<ZnodePath, Set<Subscription>> ofChildren = new HashMap<>();

    /**
     * The subtree subscriptions of one path, grouped by how many levels below the path they watch. A lookup skips the
     * groups that do not reach down to the changed znode.
     */
    private record Subtrees(int level, TreeMap<Integer, Set<Subscription>> byDepth) {}

    private final PathTrie<Subtrees> ofSubtree = new PathTrie<>();

    private long lookUps;

    void add(Subscription subscription) {
        WatchFilter interest = subscription.interest;
        if (interest.scope() == WatchScope.SUBTREE) {
            String path = interest.path().value();
            Subtrees subtrees = ofSubtree.get(path);
            if (subtrees == null) {
                subtrees = new Subtrees(WatchFilter.levelOf(path), new TreeMap<>());
                ofSubtree.put(path, subtrees);
            }
            subtrees.byDepth
                    .computeIfAbsent(interest.depth(), depth -> new LinkedHashSet<>())
                    .add(subscription);
        } else {
            paths(interest.scope())
                    .computeIfAbsent(interest.path(), path -> new LinkedHashSet<>())
                    .add(subscription);
        }
    }

    /** Removes the subscription from the index, if it is present. */
    void remove(Subscription subscription) {
        WatchFilter interest = subscription.interest;
        if (interest.scope() != WatchScope.SUBTREE) {
            remove(paths(interest.scope()), interest.path(), subscription);
            return;
        }
        Subtrees subtrees = ofSubtree.get(interest.path().value());
        if (subtrees != null) {
            remove(subtrees.byDepth, interest.depth(), subscription);
            if (subtrees.byDepth.isEmpty()) {
                ofSubtree.remove(interest.path().value());
            }
        }
    }

    private static <K> void remove(Map<K, Set<Subscription>> from, K key, Subscription subscription) {
        Set<Subscription> found = from.get(key);
        if (found != null && found.remove(subscription) && found.isEmpty()) {
            from.remove(key);
        }
    }

    /**
     * Visits each subscription whose scope includes the changed path, once and in a deterministic order. The action
     * must not add or remove subscriptions.
     */
    void forEachMatching(Change change, Consumer<Subscription> action) {
        ZnodePath changed = change.path();
        forEachAt(ofZnode, changed, action);
        if (!ofChildren.isEmpty()) {
            forEachAt(ofChildren, changed.parent(), action);
            if (change.type() == ChangeType.ACL_CHANGED) { // the new ACL may hide or reveal the children
                forEachAt(ofChildren, changed, action);
            }
        }
        if (ofSubtree.isEmpty()) {
            return;
        }
        lookUps++;
        int level = WatchFilter.levelOf(changed.value());
        ofSubtree.forEachAlong(
                changed.value(),
                (subtrees, pathLength) -> subtrees.byDepth
                        .tailMap(level - subtrees.level)
                        .values()
                        .forEach(found -> found.forEach(action)));
    }

    /** The number of path lookups so far. */
    long lookUps() {
        return lookUps;
    }

    private void forEachAt(
            Map<ZnodePath, Set<Subscription>> paths, @Nullable ZnodePath path, Consumer<Subscription> action) {
        if (path == null || paths.isEmpty()) {
            return;
        }
        lookUps++;
        Set<Subscription> found = paths.get(path);
        if (found != null) {
            found.forEach(action);
        }
    }

    private Map<ZnodePath, Set<Subscription>> paths(WatchScope scope) {
        return scope == WatchScope.ZNODE ? ofZnode : ofChildren;
    }
}
