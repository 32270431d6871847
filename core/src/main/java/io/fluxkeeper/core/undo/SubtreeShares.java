package io.fluxkeeper.core.undo;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Sums up the blocks by subtree, because a full log of semantics version 7 drops the past of the one that takes the most room. */
final class SubtreeShares implements BlockOrder {
    /** A block below this depth counts towards its ancestor at this depth. */
    private static final int DEPTH_MAX = 8;

    private final Directory root = new Directory(null, "");
    private int directories;

    static final class Directory {
        static final Comparator<Directory> HEAVIEST_FIRST = (first, second) -> first.weight == second.weight
                ? first.name.compareTo(second.name)
                : Long.compare(second.weight, first.weight);

        final @Nullable Directory parent;
        final String name;
        final Map<String, Directory> children = new HashMap<>();
        final TreeSet<Directory> byWeight = new TreeSet<>(HEAVIEST_FIRST);

        /** The blocks that belong to no single child, oldest first. */
        final TreeSet<UndoBlock> own = new TreeSet<>(UndoBlock::compareAge);

        long ownWeight;
        long weight;

        Directory(@Nullable Directory parent, String name) {
            this.parent = parent;
            this.name = name;
        }
    }

    /** Returns the block to drop next; null if the blocks fit. A directory takes about as much heap as a block. */
    @Nullable UndoBlock excess(SealedBlocks blocks, long weightMax) {
        boolean full = blocks.weight() > weightMax || blocks.count() + directories > SealedBlocks.ENTRIES_MAX;
        return full && blocks.count() > 0 ? victim() : null;
    }

    @Override
    public void add(UndoBlock block) {
        Directory directory = directoryOf(block.label);
        block.directory = directory;
        directory.own.add(block);
        count(directory, block.weight);
    }

    @Override
    public void remove(UndoBlock block) {
        Directory directory = Objects.requireNonNull(block.directory);
        block.directory = null;
        directory.own.remove(block);
        count(directory, -block.weight);
    }

    @Override
    public long weight() {
        return root.weight;
    }

    private Directory directoryOf(String label) {
        String path = Labels.directoryOf(label);
        Directory at = root;
        for (int from = 1, depth = 1; from < path.length() && depth <= DEPTH_MAX; depth++) {
            int slash = path.indexOf('/', from);
            int to = slash < 0 ? path.length() : slash;
            Directory parent = at;
            at = parent.children.computeIfAbsent(path.substring(from, to), name -> new Directory(parent, name));
            from = to + 1;
        }
        return at;
    }

    /** Adds a weight to a directory and its ancestors, and removes those that become empty. */
    private void count(Directory directory, long weight) {
        directory.ownWeight += weight;
        root.weight += weight;
        for (Directory at = directory; at.parent != null; at = at.parent) {
            Directory parent = at.parent;
            if (at.weight == 0) {
                directories++;
            } else {
                parent.byWeight.remove(at);
            }
            at.weight += weight;
            if (at.weight == 0) {
                parent.children.remove(at.name);
                directories--;
            } else {
                parent.byWeight.add(at);
            }
        }
    }

    /** Follows the heaviest child at each level, and returns the oldest block there. Requires at least one block. */
    private UndoBlock victim() {
        Directory at = root;
        while (!at.byWeight.isEmpty() && at.byWeight.first().weight > at.ownWeight) {
            at = at.byWeight.first();
        }
        return at.own.first();
    }
}
