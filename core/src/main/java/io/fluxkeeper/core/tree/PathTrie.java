package io.fluxkeeper.core.tree;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Values by path, other than the root. Finds those at and above a path in time linear in the path's length. */
final class PathTrie<V> {
    private final Node<V> root = new Node<>(null, "");

    private static final class Node<V> {
        final @Nullable Node<V> parent;
        final String name;
        final Map<String, Node<V>> children = new HashMap<>(2);

        @Nullable V value;

        Node(@Nullable Node<V> parent, String name) {
            this.parent = parent;
            this.name = name;
        }
    }

    void put(String path, V value) {
        nodeAt(path).value = value;
    }

    void remove(String path) {
        Node<V> node = nodeAt(path);
        node.value = null;
        while (node.parent != null && node.value == null && node.children.isEmpty()) {
            node.parent.children.remove(node.name);
            node = node.parent;
        }
    }

    /** The values at the path and above it, the topmost first. */
    List<V> along(String path) {
        List<V> found = new ArrayList<>(1);
        Node<V> node = root;
        for (int start = 1; node != null && !node.children.isEmpty() && start < path.length(); ) {
            int end = segmentEnd(path, start);
            node = node.children.get(path.substring(start, end));
            if (node != null && node.value != null) {
                found.add(node.value);
            }
            start = end + 1;
        }
        return found;
    }

    private Node<V> nodeAt(String path) {
        Node<V> node = root;
        for (int start = 1; start < path.length(); ) {
            int end = segmentEnd(path, start);
            Node<V> parent = node;
            node = parent.children.computeIfAbsent(path.substring(start, end), name -> new Node<>(parent, name));
            start = end + 1;
        }
        return node;
    }

    private static int segmentEnd(String path, int start) {
        int slash = path.indexOf('/', start);
        return slash < 0 ? path.length() : slash;
    }
}
