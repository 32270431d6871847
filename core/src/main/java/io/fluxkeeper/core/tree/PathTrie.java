package io.fluxkeeper.core.tree;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A radix tree from paths to values. It finds the values of all ancestors of a path in one pass. A hash map would need
 * one lookup per level, which is quadratic in the length of a deep path.
 */
public final class PathTrie<V> {
    private static final class Node<V> {
        /** The characters between the parent node and this one. */
        String label;

        @Nullable V value;

        /** The child nodes, keyed by the first character of their labels. */
        Map<Character, Node<V>> children = Map.of();

        Node(String label) {
            this.label = label;
        }

        void link(Node<V> child) {
            if (children.isEmpty()) {
                children = new HashMap<>(2);
            }
            children.put(child.label.charAt(0), child);
        }

        /** Returns the child whose whole label matches the path at the given offset, or null. */
        @Nullable Node<V> child(String path, int offset) {
            Node<V> child = offset < path.length() ? children.get(path.charAt(offset)) : null;
            return child != null && path.startsWith(child.label, offset) ? child : null;
        }
    }

    private final Node<V> root = new Node<>("");

    public boolean isEmpty() {
        return root.value == null && root.children.isEmpty();
    }

    public @Nullable V get(String path) {
        Node<V> node = root;
        int offset = 0;
        while (node != null && offset + node.label.length() < path.length()) {
            offset += node.label.length();
            node = node.child(path, offset);
        }
        return node == null ? null : node.value;
    }

    public void put(String path, V value) {
        Node<V> node = root;
        for (int offset = 0; offset < path.length(); offset += node.label.length()) {
            Node<V> next = node.children.get(path.charAt(offset));
            if (next == null) {
                next = new Node<>(path.substring(offset));
                node.link(next);
            } else if (!path.startsWith(next.label, offset)) {
                next = split(next, path, offset);
                node.link(next);
            }
            node = next;
        }
        node.value = value;
    }

    /** Returns a new parent for the node, labelled with the common prefix of the node's label and the path. */
    private static <V> Node<V> split(Node<V> node, String path, int offset) {
        int common = 1;
        while (offset + common < path.length() && path.charAt(offset + common) == node.label.charAt(common)) {
            common++;
        }
        Node<V> parent = new Node<>(node.label.substring(0, common));
        node.label = node.label.substring(common);
        parent.link(node);
        return parent;
    }

    public void remove(String path) {
        Node<V> parent = root;
        Node<V> node = root;
        for (int offset = 0; offset < path.length(); offset += node.label.length()) {
            Node<V> next = node.child(path, offset);
            if (next == null) {
                return;
            }
            parent = node;
            node = next;
        }
        node.value = null;
        if (node != root && node.children.isEmpty()) {
            parent.children.remove(node.label.charAt(0));
            node = parent;
        }
        if (node != root && node.value == null && node.children.size() == 1) {
            Node<V> only = node.children.values().iterator().next();
            node.label += only.label;
            node.value = only.value;
            node.children = only.children;
        }
    }

    /**
     * Visits the entries for the path and its ancestors, from the root down. The visitor receives each entry's value
     * and the length of the entry's path. The given path must be valid.
     */
    public void forEachAlong(String path, ObjIntConsumer<V> visitor) {
        int end = 0;
        for (Node<V> node = root.child(path, 0); node != null; node = node.child(path, end)) {
            end += node.label.length();
            V value = node.value;
            if (value != null && (end == 1 || end == path.length() || path.charAt(end) == '/')) {
                visitor.accept(value, end);
            }
        }
    }

    /** Returns the values for the path and its ancestors, from the root down. The path must be valid. */
    List<V> along(String path) {
        List<V> found = new ArrayList<>(1);
        forEachAlong(path, (value, pathLength) -> found.add(value));
        return found;
    }
}
