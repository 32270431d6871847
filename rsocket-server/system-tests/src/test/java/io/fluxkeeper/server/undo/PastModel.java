package io.fluxkeeper.server.undo;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The naive model: a full copy of the tree after every transaction. */
final class PastModel {
    /**
     * @param czxid tells the znodes at one path apart
     * @param creates the number of children ever created
     */
    record Node(@Nullable String data, @Nullable List<Acl> acl, String kind, Zxid czxid, int creates) {
        boolean isEphemeral() {
            return kind.equals("ephemeral");
        }

        Node with(@Nullable String otherData, @Nullable List<Acl> otherAcl, int otherCreates) {
            return new Node(otherData, otherAcl, kind, czxid, otherCreates);
        }

        String text() {
            return kind + " " + acl + " " + data;
        }
    }

    /** @param timeMillis the transaction's timestamp; null if its reply did not tell */
    record Copy(Zxid zxid, @Nullable Long timeMillis, TreeMap<ZnodePath, Node> tree) {}

    final List<Copy> copies = new ArrayList<>();
    TreeMap<ZnodePath, Node> tree = new TreeMap<>();

    void commit(Zxid zxid, @Nullable Long timeMillis) {
        copies.add(new Copy(zxid, timeMillis, new TreeMap<>(tree)));
    }

    void create(ZnodePath path, @Nullable String data, @Nullable List<Acl> acl, String kind, Zxid czxid) {
        tree.put(path, new Node(data, acl, kind, czxid, 0));
        tree.computeIfPresent(path.parent(), (parent, node) -> node.with(node.data, node.acl, node.creates + 1));
    }

    static TreeMap<ZnodePath, Node> subtree(TreeMap<ZnodePath, Node> whole, ZnodePath top) {
        TreeMap<ZnodePath, Node> part = new TreeMap<>(whole);
        part.keySet().removeIf(path -> !top.contains(path));
        return part;
    }

    /** What a read of the past must give: each znode's text, or "denied" if the reader is a stranger to whom it has been closed. */
    Map<ZnodePath, String> past(int copy, ZnodePath top, boolean stranger) {
        Map<ZnodePath, String> shown = new TreeMap<>();
        subtree(copies.get(copy).tree, top).forEach((path, node) -> {
            boolean listed = path.equals(top)
                    || !shown.getOrDefault(path.parent(), "denied").equals("denied");
            if (listed && !node.isEphemeral()) {
                shown.put(path, stranger && wasClosedSince(copy, path) ? "denied" : node.text());
            }
        });
        return shown;
    }

    boolean wasClosedSince(int copy, ZnodePath path) {
        return copies.subList(copy, copies.size()).stream()
                .map(later -> later.tree.get(path))
                .anyMatch(node -> node != null
                        && node.acl != null
                        && node.acl.stream().noneMatch(entry -> entry.identity().equals(Identity.ANYONE)));
    }

    /** Whether a znode of the copy that has not survived has a closed ancestor, up to the nearest that has. */
    boolean wasClosedFromAbove(int copy, ZnodePath path) {
        Node then = copies.get(copy).tree.get(path);
        return then != null && !then.isEphemeral() && hasClosedAncestor(copy, path);
    }

    private boolean hasClosedAncestor(int copy, ZnodePath path) {
        Node now = tree.get(path);
        ZnodePath parent = path.parent();
        if (parent == null || now != null && !now.czxid.isAfter(copies.get(copy).zxid)) {
            return false;
        }
        return wasClosedSince(copy, parent) || hasClosedAncestor(copy, parent);
    }

    /**
     * Returns the texts that a subtree must have after a revert.
     *
     * @param strictness orders the ACLs from the most open to the most closed; null if old ACLs are restored exactly
     */
    Map<ZnodePath, String> reverted(int copy, ZnodePath top, @Nullable Comparator<List<Acl>> strictness) {
        TreeMap<ZnodePath, Node> now = subtree(tree, top);
        List<ZnodePath> ephemerals = now.keySet().stream()
                .filter(path -> now.get(path).isEphemeral())
                .toList();
        Map<ZnodePath, String> after = new TreeMap<>();
        now.forEach((path, node) -> {
            if (ephemerals.stream().anyMatch(path::contains)) {
                after.put(path, node.text());
            }
        });
        subtree(copies.get(copy).tree, top).forEach((path, then) -> {
            if (then.isEphemeral() || ephemerals.stream().anyMatch(ephemeral -> ephemeral.contains(path))) {
                return;
            }
            List<Acl> acl = then.acl;
            Node guard = strictness == null || now.containsKey(path) ? null : closingAncestor(path, then, strictness);
            for (Node other : Arrays.asList(lastVersionOf(path, then), now.get(path), guard)) {
                acl = strictness != null && other != null && strictness.compare(other.acl, acl) > 0 ? other.acl : acl;
            }
            String kind = after.containsKey(path) ? now.get(path).kind : then.kind;
            after.put(path, new Node(then.data, acl, kind, Zxid.ZERO, 0).text());
        });
        return after;
    }

    /** The nearest existing ancestor of a deleted znode, if it has been a more open directory since the delete. */
    private @Nullable Node closingAncestor(ZnodePath path, Node deleted, Comparator<List<Acl>> strictness) {
        ZnodePath nearest = path.parent();
        while (nearest != null && !tree.containsKey(nearest)) {
            nearest = nearest.parent();
        }
        Node ancestor = nearest == null ? null : tree.get(nearest);
        for (int copy = copies.size() - 1; ancestor != null && copy >= 0; copy--) {
            Node former = copies.get(copy).tree.get(nearest);
            if (former != null && former.creates != 0 && strictness.compare(former.acl, ancestor.acl) < 0) {
                return ancestor;
            }
            Node own = copies.get(copy).tree.get(path);
            if (own != null && own.czxid.equals(deleted.czxid)) {
                break;
            }
        }
        return null;
    }

    /** The last version of a znode, as opposed to later znodes at its path. */
    Node lastVersionOf(ZnodePath path, Node znode) {
        return copies.stream()
                .map(copy -> copy.tree.get(path))
                .filter(node -> node != null && node.czxid.equals(znode.czxid))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }
}
