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
 * Finds the live subscriptions that a change of a path concerns. A change costs one lookup for the znode, one for its
 * parent and one pass over its path; subscriptions elsewhere cost nothing.
 */
final class InterestIndex {
    private final Map<ZnodePath, Set<Subscription>> ofZnode = new HashMap<>();
    private final Map<ZnodePath, Set<Subscription>> ofChildren = new HashMap<>();

    /** The subtree subscriptions of one path by depth, so that those that do not reach down to a change are not visited. */
    private record Subtrees(int level, TreeMap<Integer, Set<Subscription>> byDepth) {}

    private final PathTrie<Subtrees> ofSubtree = new PathTrie<>();

    private long lookUps;

    void add(Subscription subscription) {
        Interest interest = subscription.interest;
        if (interest.scope() == WatchScope.SUBTREE) {
            String path = interest.path().value();
            Subtrees subtrees = ofSubtree.get(path);
            if (subtrees == null) {
                subtrees = new Subtrees(Interest.levelOf(path), new TreeMap<>());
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

    /** Nothing happens when it is not there. */
    void remove(Subscription subscription) {
        Interest interest = subscription.interest;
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
        Set<Subscription> there = from.get(key);
        if (there != null && there.remove(subscription) && there.isEmpty()) {
            from.remove(key);
        }
    }

    /**
     * Shows every subscription whose scope has the path, each once, in an order that only registrations decide. None may
     * be added or removed meanwhile.
     */
    void forEachConcernedBy(Change change, Consumer<Subscription> action) {
        ZnodePath changed = change.path();
        forEachAt(ofZnode, changed, action);
        if (!ofChildren.isEmpty()) {
            forEachAt(ofChildren, changed.parent(), action);
            if (change.type() == ChangeType.ACL_CHANGED) { // it may hide or reveal the children
                forEachAt(ofChildren, changed, action);
            }
        }
        if (ofSubtree.isEmpty()) {
            return;
        }
        lookUps++;
        int level = Interest.levelOf(changed.value());
        ofSubtree.forEachAlong(
                changed.value(),
                (subtrees, pathLength) -> subtrees.byDepth
                        .tailMap(level - subtrees.level)
                        .values()
                        .forEach(there -> there.forEach(action)));
    }

    /** How often it has looked a path up. */
    long lookUps() {
        return lookUps;
    }

    private void forEachAt(
            Map<ZnodePath, Set<Subscription>> paths, @Nullable ZnodePath path, Consumer<Subscription> action) {
        if (path == null || paths.isEmpty()) {
            return;
        }
        lookUps++;
        Set<Subscription> there = paths.get(path);
        if (there != null) {
            there.forEach(action);
        }
    }

    private Map<ZnodePath, Set<Subscription>> paths(WatchScope scope) {
        return scope == WatchScope.ZNODE ? ofZnode : ofChildren;
    }
}
