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
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The lock nodes of the tree by directory, so that deciding a grant never scans a directory. It includes the nodes of
 * Curator and of older clients. The index is derived from the znodes and is not stored.
 *
 * <p>Nodes wait in the order of their sequence numbers rather than of their creation, because Curator downgrades a write
 * lock by creating a read node with the same number.
 */
public final class LockIndex {
    /** The heap that a lock node takes in this index if it is alone in its directory, without the path's characters. */
    static final int NODE_BYTES = 320;

    /** Each node has an entry by its token. Unless it is a twin, it also has one by its sequence number. */
    private enum Section {
        BY_TOKEN,
        UNSHARED,
        SHARED
    }

    /** @param permitLimit see {@link LockNodeName#permitLimit}; it does not affect the order */
    private record Entry(Section section, long key, String path, int permitLimit) implements Comparable<Entry> {
        /** Sorts before the section's entries with this key. */
        static Entry before(Section section, long key) {
            return new Entry(section, key, "", 0);
        }

        @Override
        public int compareTo(Entry other) {
            if (section != other.section) {
                return section.compareTo(other.section);
            }
            return key != other.key ? Long.compare(key, other.key) : path.compareTo(other.path);
        }
    }

    private static final class Directory {
        final TreeSet<Entry> entries = new TreeSet<>();
        int nodes;

        /** The number of Curator's nodes that understand only twins. */
        int needTwins;

        /** A lower bound for the permit limits of the nodes, which spares an uncontended semaphore the scan. */
        int permitLimitMin = Integer.MAX_VALUE;

        /** Counts up to {@code limit} predecessors. Numbers wrap around, so these are the 2^31 numbers before the given one. */
        int countBefore(Section section, int number, int limit) {
            long first = (long) number + Integer.MIN_VALUE;
            int count = count(section, first, number, limit);
            return number >= 0
                    ? count
                    : count + count(section, first + (1L << Integer.SIZE), Long.MAX_VALUE, limit - count);
        }

        int count(Section section, long from, long to, int limit) {
            Iterator<Entry> range = range(section, from, to).iterator();
            int count = 0;
            for (; count < limit && range.hasNext(); count++) {
                range.next();
            }
            return count;
        }

        private Set<Entry> range(Section section, long from, long to) {
            return entries.subSet(Entry.before(section, from), Entry.before(section, to));
        }

        /** Whether the permits and their predecessors together stay within the limit of each of them. */
        boolean hasPermits(RecipeRequest.Target lock, int number, int contenders) {
            int limit = lock.permitsMax();
            if (contenders <= Math.min(limit, permitLimitMin)) {
                return true;
            }
            long first = (long) number + Integer.MIN_VALUE;
            Set<Entry> beforeWrap =
                    number >= 0 ? Set.of() : range(Section.UNSHARED, first + (1L << Integer.SIZE), Long.MAX_VALUE);
            int needed = lock.permits();
            for (Set<Entry> predecessors : List.of(beforeWrap, range(Section.UNSHARED, first, number))) {
                for (Entry predecessor : predecessors) {
                    limit = Math.min(limit, predecessor.permitLimit);
                    if (++needed > limit) {
                        return false;
                    }
                }
            }
            return countBefore(Section.SHARED, number, 1) == 0;
        }

        void update(LockNodeName node, long token, int sign) {
            update(new Entry(Section.BY_TOKEN, token, node.name(), 0), sign);
            if (!node.isTwin()) {
                int permitLimit = node.permitLimit();
                permitLimitMin = Math.min(permitLimitMin, permitLimit);
                update(
                        new Entry(
                                node.kind() == LockKind.SHARED ? Section.SHARED : Section.UNSHARED,
                                node.number(),
                                node.name(),
                                permitLimit),
                        sign);
                nodes += sign;
                needTwins += node.needsTwins() ? sign : 0;
            }
        }

        private void update(Entry entry, int sign) {
            Invariant.check(
                    sign > 0 ? entries.add(entry) : entries.remove(entry),
                    "the lock index is inconsistent for %s",
                    entry.path);
        }
    }

    private final Map<String, Directory> directories = new HashMap<>();

    void changed(String path, @Nullable Znode before, @Nullable Znode after) {
        long was = before != null && before.isEphemeral() ? before.czxid : 0;
        long is = after != null && after.isEphemeral() ? after.czxid : 0;
        LockNodeName node = was == is ? null : LockNodeName.orTwin(path);
        if (node == null) {
            return;
        }
        String parent = ZnodeTree.parentOf(path);
        Directory directory = directories.computeIfAbsent(parent, first -> new Directory());
        if (was != 0) {
            directory.update(node, was, -1);
        }
        if (is != 0) {
            directory.update(node, is, 1);
        }
        if (directory.entries.isEmpty()) {
            directories.remove(parent);
        }
    }

    /** Whether clients of this library hold the lock or wait for it. */
    boolean hasOurNodes(String lock) {
        Directory directory = directories.get(lock);
        return directory != null
                && directory.entries.stream()
                        .map(entry -> entry.path.substring(entry.path.lastIndexOf('/') + 1))
                        .anyMatch(name -> LockNodeName.hasKnownPrefix(name) && !LockNodeName.isCurators(name));
    }

    /** Whether a new contender would wait behind a Curator node that understands only twins. */
    boolean needsTwins(ZnodePath lock, LockKind kind) {
        Directory directory = directories.get(lock.value());
        if (directory == null || directory.needTwins == 0 || kind == LockKind.PERMIT) {
            return false;
        }
        return kind == LockKind.EXCLUSIVE || directory.count(Section.UNSHARED, Long.MIN_VALUE, Long.MAX_VALUE, 1) > 0;
    }

    /** The paths of the lock's nodes and twins that the given transaction created. */
    public List<String> nodes(ZnodePath lock, Zxid token) {
        Directory directory = directories.get(lock.value());
        List<String> paths = new ArrayList<>(1);
        if (directory != null) {
            for (Entry entry : directory.entries.tailSet(Entry.before(Section.BY_TOKEN, token.value()))) {
                if (entry.section != Section.BY_TOKEN || entry.key != token.value()) {
                    break;
                }
                paths.add(entry.path);
            }
        }
        return paths;
    }

    /**
     * Whether a contender, whose nodes must exist, holds the lock.
     *
     * @param number the sequence number of the contender's first node
     */
    public boolean isGranted(RecipeRequest.Target lock, int number) {
        Directory directory =
                Invariant.present(directories.get(lock.path().value()), "%s has no lock nodes", lock.path());
        return isGranted(directory, lock, number, directory.nodes);
    }

    /** Whether a new contender, whose first node gets this number, would hold the lock at once. */
    boolean isFree(RecipeRequest.Target lock, int number) {
        Directory directory = directories.get(lock.path().value());
        return directory == null || isGranted(directory, lock, number, directory.nodes + lock.permits());
    }

    /** @param nodes the number of lock nodes, including those of this contender */
    private static boolean isGranted(Directory directory, RecipeRequest.Target lock, int number, int nodes) {
        if (lock.kind() == LockKind.PERMIT) {
            return directory.hasPermits(lock, number, nodes);
        }
        if (nodes == 1) {
            return true;
        }
        int ahead = directory.countBefore(Section.UNSHARED, number, 1);
        if (lock.kind() != LockKind.SHARED) {
            ahead += directory.countBefore(Section.SHARED, number, 1 - ahead);
        }
        return ahead == 0;
    }
}
