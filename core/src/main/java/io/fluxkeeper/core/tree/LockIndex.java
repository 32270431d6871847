package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The lock nodes of the tree, by directory and in order of creation, so that deciding a grant never scans a directory.
 * It includes the nodes of Curator and of older clients. The index is derived from the znodes and is not stored.
 */
public final class LockIndex {
    /** The heap that a lock node takes in this index if it is alone in its directory, without the path's characters. */
    static final int NODE_BYTES = 256;

    private enum Group {
        UNSHARED,
        SHARED,
        TWIN
    }

    private record Node(Group group, long token, String path) implements Comparable<Node> {
        /** Sorts before the group's nodes with this token. */
        static Node before(Group group, long token) {
            return new Node(group, token, "");
        }

        @Override
        public int compareTo(Node other) {
            if (group != other.group) {
                return group.compareTo(other.group);
            }
            return token != other.token ? Long.compare(token, other.token) : path.compareTo(other.path);
        }
    }

    private static final class Directory {
        final TreeSet<Node> nodes = new TreeSet<>();

        /** The number of Curator's nodes that understand only twins. */
        int needTwins;

        /** Counts the group's nodes that are older than the token, and stops at the limit. */
        int countBefore(Group group, long token, int limit) {
            Iterator<Node> older = nodes.subSet(Node.before(group, 0), Node.before(group, token))
                    .iterator();
            int count = 0;
            for (; count < limit && older.hasNext(); count++) {
                older.next();
            }
            return count;
        }

        void collect(Group group, long token, List<String> paths) {
            for (Node node = nodes.ceiling(Node.before(group, token));
                    node != null && node.group == group && node.token == token;
                    node = nodes.higher(node)) {
                paths.add(node.path);
            }
        }
    }

    private final Map<String, Directory> directories = new HashMap<>();

    void changed(String path, @Nullable Znode before, @Nullable Znode after) {
        long was = before != null && before.isEphemeral() ? before.czxid : 0;
        long is = after != null && after.isEphemeral() ? after.czxid : 0;
        LockNodeName name = was == is ? null : LockNodeName.orTwin(path);
        if (name == null) {
            return;
        }
        Group group = name.isTwin() ? Group.TWIN : name.kind() == LockKind.SHARED ? Group.SHARED : Group.UNSHARED;
        int needsTwins = name.needsTwins() && group != Group.TWIN ? 1 : 0;
        String parent = ZnodeTree.parentOf(path);
        Directory directory = directories.computeIfAbsent(parent, first -> new Directory());
        if (was != 0) {
            Invariant.check(
                    directory.nodes.remove(new Node(group, was, path)), "%s is missing from the lock index", path);
            directory.needTwins -= needsTwins;
        }
        if (is != 0) {
            directory.nodes.add(new Node(group, is, path));
            directory.needTwins += needsTwins;
        }
        if (directory.nodes.isEmpty()) {
            directories.remove(parent);
        }
    }

    /** Whether a new contender would wait behind a Curator node that understands only twins. */
    boolean needsTwins(ZnodePath lock) {
        Directory directory = directories.get(lock.value());
        return directory != null && directory.needTwins > 0;
    }

    /** The paths of the lock's nodes that the given transaction created. */
    public List<String> nodes(ZnodePath lock, Zxid token, boolean withTwins) {
        Directory directory = directories.get(lock.value());
        List<String> paths = new ArrayList<>(1);
        if (directory != null) {
            directory.collect(Group.UNSHARED, token.value(), paths);
            directory.collect(Group.SHARED, token.value(), paths);
            if (withTwins) {
                directory.collect(Group.TWIN, token.value(), paths);
            }
        }
        return paths;
    }

    /** Whether the contender, whose nodes must exist, holds the lock. A contender never gains predecessors, so a grant is final. */
    public boolean isGranted(RecipeRequest.Target lock, Zxid token) {
        Directory directory =
                Invariant.present(directories.get(lock.path().value()), "%s has no lock nodes", lock.path());
        if (directory.nodes.size() <= lock.permitsMax()) {
            return true;
        }
        int tolerated = lock.permitsMax() - lock.permits();
        int ahead = directory.countBefore(Group.UNSHARED, token.value(), tolerated + 1);
        if (lock.kind() != LockKind.SHARED) {
            ahead += directory.countBefore(Group.SHARED, token.value(), tolerated + 1 - ahead);
        }
        return ahead <= tolerated;
    }
}
